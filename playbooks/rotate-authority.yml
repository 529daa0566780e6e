# Replaces the certificate authority of an etcd cluster while it keeps serving, one host at a time. First all members
# and known clients trust both authorities; with trust_only the run stops there, so that you can prepare the other
# clients. Then they get new certificates. Only a later run, with drop_old, ends the trust in the old authority. With
# extend, the authority keeps its key and only lasts longer, in one run.
#
#   quorate run rotate-authority -e trust_only=true
#   quorate run rotate-authority
#   quorate run rotate-authority -e drop_old=true
#   quorate run rotate-authority -e extend=true
#
# The first and the last stage restart etcd and the API servers. Without --yes, the run asks before it issues
# certificates. If one of the first two stages fails, it is taken back. If the last one fails, run it again. Until then,
# the new key and a record lie beside each copy of the old key, as `KEY.next` and `KEY.rotation`.
#
# The playbook needs the key of a root authority. One that Kubernetes also uses for its own clients can only be
# extended. If the authority has already expired, use `-e extend=true --allow unseen`, which restarts all members at
# once.
- name: Replace the certificate authority of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    trust_only:
      type: boolean
      default: false
      description: "Stop when both authorities are trusted, before any certificate is replaced"
    drop_old:
      type: boolean
      default: false
      description: Confirms that every client has a certificate of the new authority and trusts it
    extend:
      type: boolean
      default: false
      description: Whether the authority keeps its key and only gets a later expiry date
    authority:
      description: The authority to change, if peers and clients have separate ones
      type: string
      enum: [both, peers, clients]
      default: both
    days:
      type: integer
      minimum: 1
      default: 3650
      description: "The lifetime of the authority in days, counted from today"
    settle_timeout:
      type: number
      minimum: 1
      default: 180
      description: Timeout in seconds for a member or an API server to be ready again
  common_params: [etcd_cluster, api_hosts, backup_dir, keep, stable_for, start_timeout]
  vars:
    same_authority: "{{ omit if authority == 'both' else authority }}"
  tasks:
    - name: Check the cluster
      block:
        - name: Check that the inputs fit together
          assert:
            that: not (trust_only and (drop_old or extend))
            fail_msg: >-
              trust_only stops before the certificates are replaced, so it cannot be combined with drop_old or extend
        - import_tasks: steps/read-site.yml
        # No client can connect once the authority has expired, so this asks for no quorum.
        - name: Find the members
          etcd_preconditions: { of: renew-certificate, within: rotate-authority }
          register: found
        - name: Find who trusts the authority
          etcd_authority_plan:
            members: "{{ found.member_nodes if found.has_quorum else found.leader_last }}"
            api_hosts: "{{ site.api_hosts }}"
            authority: "{{ authority }}"
            extend: "{{ extend }}"
            days: "{{ days }}"
          register: rotation
        - name: Check that clients could prepare for the end of the old authority
          assert:
            that: not drop_old or (rotation.begun and not extend)
            fail_msg: no replacement of the authority is under way, so there is no old one to drop
            purpose: To begin one
            next: { playbook: rotate-authority, inputs: { authority: "{{ same_authority }}" } }
        - name: List the known clients
          debug:
            msg: >-
              the authority expires on {{ rotation.expires }}. Known clients:
              {{ rotation.clients | join('; ') or 'none' }}
        - name: Warn of what is left out
          debug: { msg: "left out: {{ item }}" }
          loop: "{{ rotation.left_out }}"

    - include_tasks: steps/extend-expired-authority.yml
      vars: { members: "{{ found.leader_last }}", plan: "{{ found }}" }
      when: rotation.expired and not found.has_quorum

    - include_tasks: steps/rotate-authority.yml
      vars: { members: "{{ found.member_nodes }}" }
      when: found.has_quorum or not rotation.expired
