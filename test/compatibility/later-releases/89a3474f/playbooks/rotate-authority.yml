# Replaces the certificate authority of an etcd cluster while it keeps serving. The first run has all members and known clients trust both
# authorities, and then gives them new certificates. Clients that quorate cannot see need the same from you. Only a second run, with
# drop_old, ends the trust in the old authority. With extend, the authority keeps its key and only lasts longer, which takes one run.
#
#   quorate run rotate-authority
#   quorate run rotate-authority -e drop_old=true
#   quorate run rotate-authority -e extend=true
- name: Replace the certificate authority of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    drop_old: { type: boolean, default: false, description: Confirms that every client has a certificate of the new authority and trusts it }
    extend: { type: boolean, default: false, description: Whether the authority keeps its key and only gets a later expiry date }
    authority:
      description: The authority to change, if peers and clients have separate ones
      type: string
      enum: [both, peers, clients]
      default: both
    days: { type: integer, minimum: 1, default: 3650, description: The lifetime of the authority in days }
    settle_timeout: { type: number, minimum: 1, default: 180, description: Timeout in seconds for a member or an API server to be ready again }
  common_params: [etcd_cluster, api_hosts, backup_dir, keep, stable_for]
  vars:
    same_authority: "{{ omit if authority == 'both' else authority }}"
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that quorate may issue the certificates
          assert:
            that: not site.traits.writes_settings
            fail_msg: >-
              BCM owns this authority and issues the members' certificates itself, so it would undo the change at the next installation of a
              node. Ask the vendor's support for its procedure
        - name: Read the members
          etcd_preconditions: { of: rotate-authority, site: "{{ site }}" }
          register: plan
        - import_tasks: steps/check-health.yml
        - name: Find who trusts the authority
          etcd_authority_plan:
            { members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
          register: rotation
        - name: Check that clients could prepare for the end of the old authority
          assert:
            that: not drop_old or (rotation.begun and not extend)
            fail_msg: no replacement of the authority is under way, so there is no old one to drop. To begin one
            next: { playbook: rotate-authority, inputs: { authority: "{{ same_authority }}" } }
        - name: List the known clients
          debug: { msg: "the authority expires on {{ rotation.expires }}. Known clients: {{ rotation.clients | join('; ') or 'none' }}" }
        - name: Warn of what is left out
          debug: { msg: "left out: {{ item }}" }
          loop: "{{ rotation.left_out }}"

    - name: Trust the new authority
      block:
        - name: Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
          when: drop_old or rotation.to_trust.members != []
        - name: Create the new authority
          etcd_authority:
            { state: created, members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}", days: "{{ days }}" }
        - name: Add it to the trusted authorities
          etcd_authority:
            { state: trusted, members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
        - import_tasks: steps/load-authorities.yml
          vars: { restarts: "{{ rotation.to_trust }}" }

    - name: Issue new certificates
      etcd_authority:
        { state: issued, members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }

    - name: Drop the old authority
      when: drop_old
      block:
        - name: Remove it from the trusted authorities
          etcd_authority:
            { state: dropped, members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
        - import_tasks: steps/load-authorities.yml
          vars: { restarts: "{{ rotation.to_drop }}" }

    - name: Verify
      block:
        - name: Wait until all voters are healthy
          etcd_health: { stable_for: 2, timeout: "{{ settle_timeout }}" }
        - name: Finish the change
          etcd_authority:
            { state: finished, members: "{{ plan.member_nodes }}", api_hosts: "{{ site.api_hosts }}", authority: "{{ authority }}", extend: "{{ extend }}" }
          when: drop_old or extend
        - name: Say what other clients need
          debug: { msg: "give any other client the file {{ rotation.trust_file }} before {{ rotation.expires }}. Its certificate stays valid" }
          when: extend
        - name: Say how to finish
          debug:
            msg: >-
              both authorities are trusted. Any other client now needs the file {{ rotation.trust_file }} to connect, and a certificate that is
              signed with {{ rotation.key }}.next. Then, to drop the old authority
            next: { playbook: rotate-authority, inputs: { drop_old: true, authority: "{{ same_authority }}" } }
          when: not (drop_old or extend or check_mode)
