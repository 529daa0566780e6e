# Section 4: takes and verifies a snapshot of each healthy voter, all at the same time, on storage that is not tied to a node. The files are
# named as in the article. Reports the voters that are skipped because they are not healthy. Fails without quorum.
#
#   quorate run snapshot -e keep=7
- name: Find the healthy members
  hosts: headnode
  expect_hosts: 1
  params:
    keep: &keep
      description: How many of the newest snapshots of each member to keep; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    etcd_cluster: &etcd_cluster
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    backup_dir: &backup_dir
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
  tasks:
    - name: "4. Look at the members"
      etcd_status:
        environment_module: "etcd/{{ etcd_cluster }}"
      register: seen

    - name: "4. Is there a quorum?"
      assert:
        that: seen.quorum_status.spare_voters >= 0
        fail_msg: "without quorum, a snapshot may miss the last writes: quorate status"

    - name: "4. Note the healthy voters"
      set_fact:
        healthy_voters: "{{ seen.members | selectattr('role', 'equalto', 'voter') | selectattr('health', 'equalto', 'healthy') | list }}"

    - name: "4. Report the voters that are not healthy"
      debug:
        msg: "no snapshot of {{ skipped | join(', ') }}: not healthy"
      when: skipped | length > 0
      vars:
        skipped: "{{ seen.voter_names | difference(healthy_voters | map(attribute='name')) }}"

    # The next play covers only the nodes on which BCM runs etcd.
    - name: "4. Take a snapshot of {{ item.name }} and verify it"
      etcd_snapshot:
        environment_module: "etcd/{{ etcd_cluster }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
        member: "{{ item.peer_url }}"
      loop: "{{ healthy_voters | rejectattr('node', 'in', groups.etcd) | list }}"
      loop_control: { label: "{{ item.name }}" }

- name: Take a snapshot of each healthy voter
  hosts: etcd
  params:
    keep: *keep
    etcd_cluster: *etcd_cluster
    backup_dir: *backup_dir
  vars:
    healthy: "{{ hostvars[groups.headnode[0]].healthy_voters | map(attribute='node') | list }}"
  tasks:
    - name: "4. Take a snapshot and verify it"
      etcd_snapshot:
        environment_module: "etcd/{{ etcd_cluster }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
        member: "{{ inventory_hostname }}"
      when: inventory_hostname in healthy
