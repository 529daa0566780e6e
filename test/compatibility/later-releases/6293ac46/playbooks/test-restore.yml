# Proves that a snapshot can be restored: restores the newest, or the one that you name, into a scratch etcd, reads it,
# and removes it again. Changes nothing of the cluster, which need not be running.
#
#   quorate run test-restore
#
# The scratch etcd listens only on private sockets, and `scratch_dir` needs room for twice the snapshot and 256 MiB. If
# the snapshot has authentication enabled, set `etcdctl_password` in the inventory. Keys for encryption at rest are
# compared by name only. Under kubeadm, the test also checks that a control plane could be rebuilt from an off-site
# copy. A snapshot that you name may be in gzip or zip.
#
# docs/backups.md says which snapshot counts as the newest.
#
# An off-site copy is decrypted below `scratch_dir` and removed afterwards. After a kill, the next such command removes
# it once it is three hours old. If the key has a passphrase, run quorate at a terminal of the machine that has the key.
- name: Test whether a snapshot can be restored
  hosts: headnode
  expect_hosts: 1
  params:
    snapshot:
      description: >-
        The path of the snapshot, its name in `backup_dir`, or an off-site copy; by default the newest of the cluster's
        data
      type: string
      default: ""
    node:
      description: The host for the test, with the programs of etcd; by default a host of the cluster that has the file
      type: string
      default: ""
  common_params: [etcd_cluster, backup_dir, offsite_key, scratch_dir]
  tasks:
    - name: Test a restore
      block:
        - name: Restore the snapshot into a scratch etcd
          etcd_test_restore:
            snapshot: "{{ snapshot }}"
            directory: "{{ backup_dir }}"
            offsite_key: "{{ offsite_key }}"
            node: "{{ node }}"
            scratch_dir: "{{ scratch_dir }}"
          register: tested
        - name: Report what it holds
          vars:
            key_total: "{{ tested.key_count }} {{ 'key' if tested.key_count == 1 else 'keys' }}"
            duration: "restored, started and read in {{ tested.seconds }} s on {{ tested.host }}"
          debug:
            msg: |-
              {{ tested.path }} can be restored
              revision {{ tested.revision }}, {{ key_total }}; {{ duration }}
              {% for resource in tested.resources -%}
                {{ resource.name }} {{ resource.key_count }}{{ '' if loop.last else ', ' }}
              {%- else %}no resources of Kubernetes{% endfor %}
          when: not check_mode
        - name: Report when it was taken
          debug: { msg: "{{ tested.about }}" }
          when: not check_mode
        - name: Report which key its Secrets need
          debug: { msg: "{{ tested.encryption }}" }
          when: not check_mode and tested.encryption != '' and tested.missing_keys == []
