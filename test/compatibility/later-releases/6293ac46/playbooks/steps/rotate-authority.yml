# The stages of rotate-authority on the serving nodes in `members`. `rotation` is the result of etcd_authority_plan.
- import_tasks: check-rotation.yml

- name: Trust the new authority
  block:
    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: drop_old or rotation.to_trust.members != [] or (rotation.locks_out and not trust_only)
    - name: Create the new authority
      block:
        - name: Create the new authority
          etcd_authority:
            state: created
            days: "{{ days }}"
            members: "{{ members }}"
            api_hosts: "{{ site.api_hosts }}"
            authority: "{{ authority }}"
            extend: "{{ extend }}"
      undo:
        - name: Remove the new authority
          etcd_authority:
            state: created
            take_back: true
            members: "{{ members }}"
            api_hosts: "{{ site.api_hosts }}"
            authority: "{{ authority }}"
            extend: "{{ extend }}"
          when: not rotation.begun
    - include_tasks: trust-authority.yml
      loop: "{{ plan.leader_last + (rotation.hosts | reject('in', members) | list) }}"
      loop_control: { loop_var: holder }
      when: holder in rotation.lacking + rotation.to_trust.members + rotation.to_trust.api_servers
    - name: Check that all members trust the new authority
      etcd_authority_check:
        state: trusted
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      when: not drop_old
    - name: Ask whether to issue the certificates now
      pause:
        prompt: >-
          All members trust both authorities. Any other client needs the file {{ rotation.trust_file }} before the new
          certificates are issued. Type "issue" to go on, or press Enter to stop here
        unattended: "--yes"
      register: asked
      when: rotation.locks_out and not (trust_only or drop_old)
    - name: Decide whether to issue the certificates
      set_fact:
        issues: "{{ not trust_only and (asked is skipped or asked.user_input | trim in ['issue', '--yes']) }}"
    # Clients may have been given the new authority while the prompt waited.
    - meta: clear_undo
      when: asked is not skipped and asked.user_input != '--yes'

- name: Issue new certificates
  when: issues and not extend
  block:
    - name: Look for clients that have connected meanwhile
      etcd_authority_plan:
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      register: present
      when: rotation.locks_out
    - import_tasks: check-unknown-clients.yml
      vars: { unknown: "{{ present.unknown_clients }}" }
      when: rotation.locks_out
    - include_tasks: issue-from-authority.yml
      loop: "{{ plan.leader_last + (rotation.hosts | reject('in', members) | list) }}"
      loop_control: { loop_var: holder }
      when: rotation.to_issue[holder] != []
    - name: Check that all members present new certificates
      etcd_authority_check:
        state: issued
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      when: not drop_old

- name: Drop the old authority
  when: drop_old
  block:
    - name: Find the leader
      etcd_preconditions: { of: rotate-authority, site: "{{ site }}" }
      register: order
    - include_tasks: drop-authority.yml
      loop: "{{ order.leader_last + (rotation.hosts | reject('in', members) | list) }}"
      loop_control: { loop_var: holder }
    - name: Check that no member trusts the old authority
      etcd_authority_check:
        state: dropped
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"

- import_tasks: finish-rotation.yml
