# Puts the keys below a prefix back from a snapshot, while the cluster keeps running. Lists them and asks first. It
# creates only the keys that are missing, unless `overwrite` is set, and never overwrites a write that came after that
# list was made.
#
#   quorate run restore-keys -e prefix=/app/
#
# For the objects of Kubernetes, use export-objects.
#
# Keys that had a lease are left out, because they would never expire, and so are quorate's own. The others arrive in
# batches, with new revisions, and watchers see them as puts. The run holds their values in memory, and refuses if twice
# their size does not fit below the quota. It cannot write a value that exceeds `--max-request-bytes` or 2 MiB. It names
# such keys, restores the others, and then fails.
- name: Restore keys from a snapshot
  hosts: headnode
  expect_hosts: 1
  params:
    prefix: { type: string, minLength: 1, description: The beginning of the keys to put back }
    snapshot:
      description: >-
        The path of the snapshot, its name in `backup_dir`, or an off-site copy; by default the newest of the cluster's
        data
      type: string
      default: ""
    overwrite: { type: boolean, default: false, description: Also replace the values that differ from the snapshot }
  common_params: [etcd_cluster, backup_dir, offsite_key, scratch_dir]
  tasks:
    - name: Plan the restore
      block:
        - name: Check the cluster
          etcd_preconditions: { of: restore-keys }
        - name: Compare the snapshot with the cluster
          etcd_restore_keys_plan:
            prefix: "{{ prefix }}"
            overwrite: "{{ overwrite }}"
            snapshot: "{{ snapshot }}"
            directory: "{{ backup_dir }}"
            offsite_key: "{{ offsite_key }}"
            scratch_dir: "{{ scratch_dir }}"
          check_mode: false
          register: planned
        - name: List the keys
          debug: { msg: "{{ planned.about + planned.summary }}" }

    - name: Restore the keys
      when: planned.create_count + planned.overwrite_count + planned.too_large_count > 0
      block:
        - name: Ask before keys are written
          pause:
            prompt: >-
              Create {{ planned.create_count }} {{ 'key' if planned.create_count == 1 else 'keys' }}, and overwrite
              {{ planned.overwrite_count }}?
            confirm: true
        - name: Put the keys back
          etcd_restore_keys:
            prefix: "{{ prefix }}"
            overwrite: "{{ overwrite }}"
            snapshot: "{{ planned.snapshot }}"
            sha256: "{{ planned.sha256 }}"
            revision: "{{ planned.revision }}"
            directory: "{{ backup_dir }}"
            offsite_key: "{{ offsite_key }}"
            scratch_dir: "{{ scratch_dir }}"
          register: restored
        - name: Report the result
          debug:
            msg: >-
              {{ restored.restored_count }} {{ 'key is' if restored.restored_count == 1 else 'keys are' }}
              restored{% if restored.kept_count > 0 %};
              {{ restored.kept_count }} stay as a client has left them since the plan:
              {{ restored.kept | join(', ') }}{% endif %}
          when: not check_mode
