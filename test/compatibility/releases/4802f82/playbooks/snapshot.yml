# Section 4: a snapshot of each healthy voter, all at the same time, on storage that is not tied to a node, named as in the article
# and verified. A voter that is down has none taken, which is said; without quorum the playbook fails.
#
#   quorate run snapshot -e keep=7
- name: See which members are healthy
  hosts: headnode
  expect_hosts: 1
  params:
    etcd_cluster:
      description: BCM's name of the etcd cluster, which is also the name of its environment module
      type: string
      default: kube-default
  tasks:
    - name: "4. Look at the members"
      etcd_status:
        environment_module: "etcd/{{ etcd_cluster }}"
      register: seen

    - name: "4. There is a quorum"
      assert:
        that: seen.standing.margin >= 0
        fail_msg: "without quorum no snapshot is known to hold the last writes: quorate status"

    - name: "4. Note the healthy voters"
      set_fact:
        healthy_voters: "{{ seen.members | selectattr('role', 'equalto', 'voter') | selectattr('health', 'equalto', 'healthy') | map(attribute='name') }}"

    - name: "4. Voters that are not healthy"
      debug:
        msg: "no snapshot is taken of {{ seen.voter_names | difference(healthy_voters) | join(', ') }}: not healthy"
      when: seen.voter_names | difference(healthy_voters) | length > 0

- name: Take a snapshot of each
  hosts: etcd
  params:
    keep:
      description: How many snapshots of each member to keep, the newest; 0 keeps all
      type: integer
      minimum: 0
      default: 0
    etcd_cluster:
      description: BCM's name of the etcd cluster, which is also the name of its environment module
      type: string
      default: kube-default
    backup_dir:
      description: Where snapshots go; on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
  vars:
    healthy: "{{ hostvars[groups.headnode[0]].healthy_voters }}"
  tasks:
    - name: "4. Take a snapshot and verify it"
      etcd_snapshot:
        environment_module: "etcd/{{ etcd_cluster }}"
        directory: "{{ backup_dir }}"
        member: "{{ inventory_hostname }}"
      when: inventory_hostname in healthy

    - name: "4. Look for older snapshots"
      command:
        argv: [find, "{{ backup_dir }}", -maxdepth, "1", -type, f, -name, "etcd-{{ inventory_hostname }}-[0-9]*"]
        repeatable: true
      changed_when: false
      register: found
      when: keep > 0 and inventory_hostname in healthy

    - name: "4. Keep the newest {{ keep }}"
      command:
        argv: [rm, --, "{{ old }}"]
        removes: "{{ old }}"
      loop: "{{ (found.stdout_lines | sort)[: -keep] }}"
      loop_control: { loop_var: old }
      when: keep > 0 and inventory_hostname in healthy
