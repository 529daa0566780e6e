# Writes a namespace of Kubernetes, or chosen objects, from a snapshot as YAML files that `kubectl create` accepts.
# Writes nothing to the cluster. A scratch etcd and a node's own kube-apiserver read the snapshot, in a private network.
#
#   quorate run export-objects -e namespace=shop
#   quorate run export-objects -e namespace=shop -e kinds=secrets -e names=database
#
# The files are numbered in the order in which to create them, and lack UIDs, owners, finalizers and status. Objects
# that a controller makes again are left out, except for Secrets and claims. So are Events, tokens of service accounts,
# Jobs and ended Pods. Services keep their node ports. The folders `volumes` and `definitions` have the volumes and the
# definitions of custom resources.
#
# If the export is incomplete, the run writes what it has and then fails. Custom resources that need a conversion
# webhook cannot be read.
#
# The node needs root, etcd's programs, kubectl, `ip` and `unshare`. Allow 300 MB of memory besides the objects, and
# room in `scratch_dir` for twice the snapshot and the objects. The node's API server must be running, unless containerd
# has its image.
- name: Export objects of Kubernetes from a snapshot
  hosts: headnode
  expect_hosts: 1
  params:
    namespace:
      type: string
      default: ""
      description: "The namespace; without `kinds`, it is exported with all that is in it"
    kinds: { type: string, default: "", description: "Only these resources, as kubectl names them, with commas" }
    names:
      type: string
      default: ""
      description: "Only the objects with these names, with commas; they are never left out"
    snapshot:
      description: >-
        The path of the snapshot, its name in `backup_dir`, or an off-site copy; by default the newest of the cluster's
        data
      type: string
      default: ""
    dest: { type: string, default: exported, description: The new directory for the files }
    node:
      type: string
      default: ""
      description: The host whose API server is used; by default the first that has one
    encryption_config:
      description: >-
        A file on that host with the keys for encryption at rest, if its API server no longer has those of the snapshot
      type: string
      default: ""
  common_params: [etcd_cluster, backup_dir, offsite_key, scratch_dir]
  tasks:
    - name: Export the objects
      block:
        - name: Read the snapshot with a scratch API server
          kubernetes_export:
            namespace: "{{ namespace }}"
            kinds: "{{ kinds.split(',') | map('trim') | select | list }}"
            names: "{{ names.split(',') | map('trim') | select | list }}"
            snapshot: "{{ snapshot }}"
            directory: "{{ backup_dir }}"
            offsite_key: "{{ offsite_key }}"
            scratch_dir: "{{ scratch_dir }}"
            dest: "{{ dest }}"
            node: "{{ node }}"
            encryption_config: "{{ encryption_config }}"
          register: exported
        - name: Report what was exported
          debug:
            msg: |-
              {{ exported.dest }} has {{ exported.object_count }} objects from {{ exported.snapshot }}
              {% for line in exported.about %}{{ line }}
              {% endfor %}{% for line in exported.left_out %}left out: {{ line }}
              {% endfor %}{% for line in exported.to_do %}to do: {{ line }}
              {% endfor %}To create them: kubectl create -f {{ exported.dest | quote }}
          when: not check_mode
        - name: Check that nothing is missing
          assert:
            that: exported.errors == []
            fail_msg: "the export is incomplete: {{ exported.errors | join('; ') }}"
            again_with: ""
          when: not check_mode
