# Gets new certificates for the members whose certificate is wrong, has expired or expires soon. The old files are kept
# next to the new ones, and are put back if the member does not serve with the new ones. Where the key of the authority
# is at hand, it also renews the certificates of etcdctl and of the API servers. Under kubeadm, it names the
# certificates of Kubernetes that are due, and renews them with `control_plane`.
#
# One member after the other, the leader last; each must be healthy before the next is stopped. Without quorum, all are
# renewed at the same time, because none can join the others before these have valid certificates too.
# docs/reference/platforms.md has the exact rules.
#
#   quorate run renew-certificate
#   quorate run renew-certificate -e node=node002
- name: Renew the certificates of members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: nodes, default: [], description: "The node of the member, or several; all members by default" }
    days:
      description: >-
        Days that the certificate must still be valid; proportionally fewer if its whole lifetime is less than 90 days
      type: integer
      minimum: 0
      default: 30
    control_plane:
      type: boolean
      default: false
      description: "Under kubeadm: renew those of Kubernetes too, and restart what uses them"
    start_timeout:
      description: Timeout in seconds for the certificate to be issued, and again for the member to be healthy
      type: number
      minimum: 1
      default: 300
  common_params: [etcd_cluster, backup_dir, keep, stable_for]
  vars:
    renews: "{{ found.results | rejectattr('good') | list != [] }}"
  tasks:
    - name: Check the certificates
      block:
        - name: Check that the nodes run etcd
          etcd_preconditions: { of: renew-certificate, nodes: "{{ node }}" }
          register: plan
        - name: Check that the control plane is on these nodes
          assert:
            that: plan.local_api_servers
            fail_msg: "only a control plane of kubeadm can be renewed; leave out -e control_plane=true"
          when: control_plane
        - name: Check the certificate of {{ item }}
          etcd_certificate: { address: "{{ hostvars[item].quorate_address }}", days: "{{ days }}" }
          delegate_to: "{{ item }}"
          loop: "{{ plan.leader_last }}"
          check_mode: false
          register: found
        - name: Show the state of the certificate
          debug:
            msg: >-
              the certificate of {{ item.item }}
              {{ 'is valid until ' ~ item.expires ~ ' and is kept' if item.good else item.problem }}
          loop: "{{ found.results }}"
          loop_control: { label: "{{ item.item }}" }
        - name: Warn that writes may pause
          debug:
            msg: >-
              etcd 3.4 has no pre-vote, so a member that comes back can force elections: writes may pause for up to 10 s
              each time
            in_plan: true
          when: renews and plan.voters > 1 and plan.versions | select('version', '3.5', '<') | list != []

    - import_tasks: steps/renew-clients.yml

    - name: Take a snapshot
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: renews and plan.has_quorum

    - include_tasks: steps/renew-certificates.yml
      loop: "{{ plan.leader_last | batch(1) | list if plan.has_quorum else [plan.leader_last] }}"
      loop_control: { loop_var: nodes, label: "{{ nodes | join(', ') }}" }

    - name: Verify
      block:
        # Every member serves with its new certificate. The old ones would not pass these checks either.
        - meta: clear_undo
        - name: Check the certificates that {{ item }} presents
          etcd_served_certificates: { days: "{{ days }}" }
          delegate_to: "{{ item }}"
          loop: "{{ plan.leader_last }}"
        # The members are renewed even if a client cannot be, so only the real run fails here.
        - name: Check that no client is left with an expiring certificate
          assert:
            that: clients.left_in_use == []
            fail_msg: >-
              the members' certificates are valid, but these are not renewed: {{ clients.left_in_use | join('; ') }}.
              Have new ones issued
          when: not check_mode

    - include_tasks: platforms/{{ plan.steps }}/renew-control-plane.yml
      when: plan.local_api_servers
