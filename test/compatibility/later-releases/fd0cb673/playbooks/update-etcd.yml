# Has the members of an etcd cluster run the version of etcd that is installed on their nodes: one member after the other, the leader last, after
# a snapshot. Refuses updates that etcd does not support: to an older version, or past a minor version.
#
# BCM brings the new version to the nodes, in its package cm-etcd; a running etcd keeps its version until it is restarted, which this playbook
# does. docs/operations.md has the commands.
#
#   quorate run update-etcd
- name: Update the members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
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
      description: Seconds that each member must be healthy before the next is restarted
      type: number
      minimum: 0
      default: 6
    settle_timeout:
      description: Timeout in seconds for a member to be healthy again
      type: number
      minimum: 1
      default: 120
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    outdated: "{{ found.results | selectattr('differs') | map(attribute='item.name') | list }}"
    leader: "{{ before.members | selectattr('leader') | map(attribute='name') | list }}"
    leader_last: "{{ (outdated | difference(leader)) + (outdated | intersect(leader)) }}"
    versions: "{{ found.results | map(attribute='installed') | unique | list }}"
  tasks:
    - name: "Are all members healthy?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        timeout: "{{ settle_timeout }}"
        stable_for: "{{ stable_for }}"

    - name: "Which versions run?"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "Which version is installed on {{ item.name }}?"
      etcd_version:
        running: "{{ item.version }}"
      delegate_to: "{{ item.name }}"
      loop: "{{ before.members }}"
      loop_control: { label: "{{ item.name }}" }
      check_mode: false
      register: found

    - name: "Show the versions"
      debug:
        msg: "{{ item.item.name }} runs {{ item.item.version }}; {{ item.installed if item.differs else 'the same' }} is installed"
      loop: "{{ found.results }}"
      loop_control: { label: "{{ item.item.name }}" }

    - name: "Is the same version installed everywhere?"
      assert:
        that: versions | length == 1
        fail_msg: >-
          different versions are installed: {{ versions | join(', ') }}. Bring the same package cm-etcd to all nodes first:
          cmsh -c "device; imageupdate -w -n {{ before.member_names | sort | join(',') }}"

    - name: "May {{ item.item.name }} go to it?"
      assert:
        that: item.problem == ''
        fail_msg: "{{ item.item.name }}: {{ item.problem }}"
      loop: "{{ found.results }}"
      loop_control: { label: "{{ item.item.name }}" }

    - name: "How to get a newer version"
      debug:
        msg: >-
          all members run the installed version. To get a newer one, update the package cm-etcd in the software image of the nodes, then:
          cmsh -c "device; imageupdate -w -n {{ before.member_names | sort | join(',') }}"
      when: outdated | length == 0

    - name: "Take a snapshot before the change"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"
      when: outdated | length > 0

    - name: "Update the members, the leader last"
      include_tasks: procedures/update-member.yml
      loop: "{{ leader_last }}"
      loop_control: { loop_var: member }
