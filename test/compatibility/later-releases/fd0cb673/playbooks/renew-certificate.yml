# Has BCM issue new certificates to the members whose certificate is wrong, has expired or expires soon, and restarts etcd with them. The old
# files are kept next to the new ones as *.old. If BCM issues no new certificate, they are put back.
#
# One member after the other, the leader last; each must be healthy before the next is stopped. Without quorum, all are renewed at the same
# time, because none can join the others before these have valid certificates too.
#
#   quorate run renew-certificate
#   quorate run renew-certificate -e node=node002
- name: Renew the certificates of members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    node:
      description: The node of the member, or several; all members by default
      type: nodes
      default: []
    days:
      description: Days that the certificate must still be valid; one that is valid for longer is not replaced
      type: integer
      minimum: 0
      default: 30
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    keep:
      description: How many of the newest snapshots of each member to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    stable_for:
      description: Seconds that the member must stay healthy
      type: number
      minimum: 0
      default: 6
    start_timeout:
      description: Timeout in seconds for BCM to issue the certificate, and again for the member to be healthy
      type: number
      minimum: 1
      default: 300
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    chosen: "{{ node or groups.etcd }}"
    leader: "{{ before.members | selectattr('leader') | map(attribute='node') | list }}"
    leader_last: "{{ (chosen | difference(leader)) + (chosen | intersect(leader)) }}"
    given: "{{ '' if etcd_cluster == 'kube-default' else ' -e etcd_cluster=' ~ etcd_cluster }}"
  tasks:
    - name: "Is there a member to look at?"
      assert:
        that: chosen | length > 0
        fail_msg: "BCM runs no member of an etcd cluster {{ etcd_cluster }}, so no certificate was checked: quorate status"

    - name: "Does BCM run etcd on {{ chosen | join(', ') }}?"
      assert:
        that: node is subset(groups.etcd)
        fail_msg: >-
          {{ node | difference(groups.etcd) | first | default('') }} is in no configuration overlay that runs etcd, so BCM issues no certificate
          to it: quorate run add-member -e node={{ node | difference(groups.etcd) | first | default('') }}{{ given }}

    - name: "Is the certificate of {{ item }} valid?"
      etcd_certificate:
        address: "{{ hostvars[item].address }}"
        days: "{{ days }}"
      delegate_to: "{{ item }}"
      loop: "{{ chosen }}"
      check_mode: false
      register: found

    - name: "Show the state of the certificate"
      debug:
        msg: >-
          the certificate of {{ item.item }} {{ 'is valid until ' ~ item.expires ~ ' and is not replaced' if item.good else item.problem }}
      loop: "{{ found.results }}"
      loop_control: { label: "{{ item.item }}" }

    - name: "Look at the members"
      etcd_status:
        environment_module: "{{ environment_module }}"
        without_quorum: tell
      register: before

    - name: "Announce that writes may pause"
      debug:
        msg: >-
          etcd 3.4 has no pre-vote, so a member that comes back can force elections: writes may pause for up to 10 s each time
      when: >-
        before.voters > 1 and before.versions | select('version', '3.5', '<') | list | length > 0
        and found.results | rejectattr('good') | list | length > 0

    - name: "Take a snapshot before the change"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
      when: before.quorum_status.spare_voters >= 0 and found.results | rejectattr('good') | list | length > 0

    - name: "Renew the certificate of {{ nodes | join(', ') }}"
      include_tasks: procedures/renew-certificates.yml
      loop: "{{ leader_last | batch(1) | list if before.quorum_status.spare_voters >= 0 else [chosen] }}"
      loop_control: { loop_var: nodes, label: "{{ nodes | join(', ') }}" }
