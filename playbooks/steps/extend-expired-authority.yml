# Extends an authority that has expired. No member accepts a connection, so there is no quorum to keep, and all
# `members` restart together. Nothing is taken back, because that would return to the expired authority.
- name: Extend the expired authority
  block:
    - name: Check that the expired authority is to be extended
      assert:
        that: extend
        fail_msg: >-
          the authority expired on {{ rotation.expires }}, so no client can connect
        purpose: Extend it first, which keeps all certificates valid
        next: { playbook: rotate-authority, inputs: { extend: true, authority: "{{ same_authority }}" } }
    - name: Check that all members may restart
      assert:
        that: "'unseen' in allowed_risks"
        fail_msg: >-
          the authority expired on {{ rotation.expires }}, so the guards cannot see the cluster. All members must
          restart at once, which ends the connections that are still open. To accept that: --allow unseen
        again_with: --allow unseen
    - name: Extend the authority
      etcd_authority:
        state: created
        days: "{{ days }}"
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
    - name: Trust the extended authority on {{ item }}
      etcd_authority:
        state: trusted
        hosts: ["{{ item }}"]
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      loop: "{{ rotation.hosts }}"
    - include_tasks: platforms/{{ plan.steps }}/restart-etcd.yml
      vars: { node: "{{ member }}", without_quorum: true }
      loop: "{{ members }}"
      loop_control: { loop_var: member }
    - name: Wait until all voters are healthy
      etcd_health: { stable_for: "{{ stable_for }}", timeout: "{{ settle_timeout }}" }
      when: not check_mode
    - include_tasks: restart-one-api-server.yml
      loop: "{{ rotation.to_trust.api_servers | reject('in', members if plan.local_api_servers else []) | list }}"
      loop_control: { loop_var: api_host }
    - name: Check that all members trust the extended authority
      etcd_authority_check:
        state: trusted
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
    - name: Finish the change
      etcd_authority:
        state: finished
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
    - name: Say what other clients need
      debug: { msg: "give any other client the file {{ rotation.trust_file }}. Its certificate stays valid" }
