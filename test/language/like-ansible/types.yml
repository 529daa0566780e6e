# Ends with 0 under ansible-playbook and under quorate: values keep their types.
- hosts: web1
  gather_facts: false
  vars:
    ansible_async_dir: "{{ playbook_dir }}/jobs"
    port: 2379
    peers: [a, b]
    disk: { device: sdb, type: xfs }
    settings: '{"port": {{ port }}, "tls": true}'
    option: "{% if port == 0 %}--insecure{% endif %}"
    site: { name: north, rack: "{{ not_set }}", disks: [sda, "{{ not_set }}"] }
    same_site: "{{ site }}"
  tasks:
    - set_fact:
        quoted: "no"
        computed: "{{ 'True' }}"
        unquoted: no
        degraded: "{{ 'array is clean' | regex_search('degraded') }}"
    - set_fact: pair=no
    - name: Text stays text in a fact, and none stays none
      assert:
        that:
          - "[quoted, computed, pair] == ['no', 'True', 'no']"
          - unquoted is false
          - degraded is none
          - option is none

    - command: printenv SETTINGS
      environment: { SETTINGS: "{{ settings }}" }
      register: printed
    - name: JSON stays text until a filter parses it
      assert:
        that:
          - printed.stdout == settings
          - lookup('template', 'settings.json.j2') | trim == settings
          - (settings | from_json).port == 2379
          - printed.stdout.port | default('text') == 'text'
          - lookup('template', 'peers.j2') == peers

    - debug: { msg: "{{ item }}" }
      with_items: "{{ disk }}"
      register: with_items
    - debug: { msg: "{{ item }}" }
      with_indexed_items: "{{ disk }}"
      register: with_indexed_items
    - debug: { msg: "{{ item }}" }
      loop: [{ name: a, mode: "{{ omit }}" }, "{{ omit }}", b]
      register: with_omit
    - name: A map is one item, and `omit` is gone before the task runs
      assert:
        that:
          - with_items.results | map(attribute='item') == [disk]
          - with_indexed_items.results | map(attribute='item') | map('last') == [disk]
          - "with_omit.results | map(attribute='item') == [{'name': 'a'}, 'b']"

    - name: An undefined part leaves the other parts of a variable defined
      assert:
        that:
          - site is defined
          - site.rack is undefined
          - site.nothing is undefined
          - site.name | default('other') == 'north'
          - same_site.name | default('other') == 'north'
          - site.disks[0] | default('other') == 'sda'
          - (site | default(disk)).name == 'north'

    - name: None is an empty string for a required argument
      validate_argument_spec:
        argument_spec: { label: { type: str, required: true } }
        provided_arguments: { label: "{{ degraded }}" }
    - name: A parameter that is a map can be JSON
      validate_argument_spec:
        argument_spec: { listener: { type: dict, required: true } }
        provided_arguments: { listener: "{{ settings }}" }

    - block:
        - { name: Break, fail: { msg: broken } }
      rescue:
        - debug: { msg: rescued }
    - name: A host keeps the description of its failure after the rescue
      assert: { that: ["ansible_failed_task.name | default('') == 'Break'", ansible_failed_result is defined] }

    - { command: "false", failed_when: false, register: accepted }
    - { command: "true", failed_when: false, register: passed }
    - name: A result shows that `failed_when` has accepted a failure
      assert:
        that: [accepted.failed_when_suppressed_exception is string, passed.failed_when_suppressed_exception is undefined]

    - command: "true"
      async: 30
      poll: 0
      register: begun
    - async_status: { jid: "{{ begun.ansible_job_id }}" }
      register: job
      until: job.finished
      retries: 30
      delay: 1
    - name: The flags of a background task are booleans
      assert:
        that: [begun.started is true, begun.finished is false, job.finished is true, job.finished == 1]
