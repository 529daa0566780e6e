- name: A play without hosts is skipped
  hosts: vacant
  tasks: [fail: {}]

- name: Groups
  hosts: alpha
  tasks:
    - set_fact: { chosen: gamma, address: own }
    - assert:
        that:
          - groups.reversed == ['gamma', 'alpha']
          - groups.ungrouped == []
          - hostvars.alpha.address == 'own' and hostvars.beta.address is undefined

- name: A fact chooses the hosts
  hosts: "{{ hostvars.alpha.chosen | default('beta') }}"
  tasks:
    - assert: { that: inventory_hostname == 'gamma' }

- name: Batches follow the pattern
  hosts: store:front
  serial: 2
  tasks:
    - set_fact: { first_of_batch: "{{ inventory_hostname }}" }
      run_once: true
    - assert:
        that:
          - ansible_play_hosts_all == ['zeta', 'delta', 'alpha', 'beta', 'gamma']
          - ansible_play_batch | length <= 2 and inventory_hostname in ansible_play_batch
          - first_of_batch == ansible_play_batch[0]

- name: Only the first host decides about run_once
  hosts: front
  handlers:
    - { name: discarded, fail: {} }
  tasks:
    - { fail: {}, run_once: true, when: inventory_hostname != 'alpha' }
    - { debug: {}, changed_when: true, notify: discarded }
    - meta: end_host

- name: A variable chooses the connection
  hosts: alpha
  tasks:
    - raw: echo "$REACHED"
      vars: { ansible_connection: ssh, ansible_host: 192.0.2.7, ansible_user: carol }
      register: reached
    - assert: { that: reached.stdout | trim == 'carol@192.0.2.7:22' }

- import_playbook: nested/folder.yml
