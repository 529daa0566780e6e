# Raises the database quota of an etcd cluster (--quota-backend-bytes) when the data itself fills it, and clears the NOSPACE alarm. BCM
# restarts all members at once for this, so etcd is unavailable for some seconds. If old history fills the database, run defragment instead.
#
#   quorate run raise-quota
- name: Raise the quota of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    gib:
      description: The new quota in GiB; etcd supports at most 8
      type: integer
      minimum: 2
      maximum: 8
      default: 8
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
      type: string
      default: ""
    backup_dir:
      description: The directory for snapshots, on storage that is not tied to a node
      type: string
      default: /cm/shared/backup/etcd
    settle_timeout:
      description: Timeout in seconds for the members to be healthy again
      type: number
      minimum: 1
      default: 120
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    quota: "{{ gib * 1024 * 1024 * 1024 }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      include_tasks: procedures/site.yml

    - name: "How full are the databases?"
      etcd_space:
        environment_module: "{{ environment_module }}"
      register: before

    - name: "Space before"
      debug:
        msg: "{{ before.summary }}{{ '; etcd accepts no writes (NOSPACE)' if before.nospace else '' }}"

    - name: "Is the new quota higher than the current one?"
      assert:
        that: before.members | map(attribute='quota') | min <= quota | int
        fail_msg: "the quota is already at least {{ gib }} GiB: {{ before.summary }}"

    - name: "Raise the quota"
      when: before.members | map(attribute='quota') | min < quota | int
      block:
        - name: "Read the options of the role"
          cmsh_overlay:
            overlays: [{ name: "{{ site.overlay }}" }]
          register: now

        - name: "4. Take a snapshot before the change"
          etcd_snapshot:
            environment_module: "{{ environment_module }}"
            directory: "{{ backup_dir }}"

        - name: "Have BCM start etcd with a quota of {{ gib }} GiB"
          cmsh_overlay:
            overlays:
              - name: "{{ site.overlay }}"
                roles:
                  - name: Etcd::Host
                    options_absent: "{{ old | reject('equalto', new) | list }}"
                    options_present: ["{{ new }}"]
          vars:
            new: "--quota-backend-bytes={{ quota }}"
            old: "{{ now.overlays[0].roles[0].options | select('match', '--quota-backend-bytes') | list }}"

        - name: "Wait until all members have the new quota"
          etcd_space:
            environment_module: "{{ environment_module }}"
          register: raised
          until: >-
            check_mode or raised.members | length == before.members | length and
            raised.members | map(attribute='quota') | min >= quota | int
          retries: "{{ settle_timeout | int }}"
          delay: 1

    - name: "Clear the NOSPACE alarm"
      etcd_disarm:
        environment_module: "{{ environment_module }}"

    - name: "Are all members healthy?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        timeout: "{{ settle_timeout }}"
        stable_for: 2

    - name: "Space after"
      etcd_space:
        environment_module: "{{ environment_module }}"
      register: after

    - name: "Quota after"
      debug:
        msg: "{{ after.summary }}; before: {{ before.summary }}"
      when: after.summary != before.summary
