# Section 6.1 of the vendor's article, as a part of remove-member.yml. The article deletes the old data of `node`, but
# they may be the only copy of something.
- when: "'save-data' in steps"
  block:
    - name: Check that etcd is stopped on {{ node }}
      wait_for_etcd: { state: inactive, timeout: 0 }
      delegate_to: "{{ node }}"
    # BCM may delete data that were moved aside at the next boot, and an installation does on every platform.
    - name: Save data that exist only on {{ node }}
      etcd_save_data:
        hosts: ["{{ node }}"]
        data_dirs: "{{ site.data_dirs }}"
        directory: "{{ backup_dir }}/replaced"
        cluster_id: "{{ plan.cluster_id }}"
        leaving: "{{ leaves }}"
        staying: "{{ plan.healthy_voter_nodes | difference([node]) if leaves else omit }}"
        required: "{{ 'only-copy' not in allowed_risks }}"
      register: old_copies
    - name: Say which data are saved
      debug: { msg: "{{ old_copies.summary }}", in_plan: true }
      when: old_copies.summary != ''
- name: Move {{ 'the data of' if leaves else 'old data on' }} {{ node }} aside
  directory:
    path: "{{ data_dir }}"
    state: empty
    keep: "{{ keep }}"
    mode: "0700"
    unless_active: etcd
    via: "{{ restore.voters | default(omit) }}"
  delegate_to: "{{ node }}"
  ignore_errors: "{{ may_fail }}"
  register: old_data
- name: Report that the old data stay on {{ node }}
  debug:
    msg: >-
      the old data stay in {{ data_dir }} on {{ node }}, because they cannot be moved. etcd is no longer started
      there. Before the node is used again, repair or replace its disk
  when: old_data is failed
# With a separate write-ahead log (--wal-dir) left in place, etcd would start as the old member.
- when: old_data is not failed
  block:
    - name: Read where {{ node }} keeps its write-ahead log
      etcd_settings:
      delegate_to: "{{ node }}"
      register: settings
    - name: Move the write-ahead log of {{ node }} aside
      directory: { path: "{{ wal_dir }}", state: empty, keep: "{{ keep }}", unless_active: etcd }
      delegate_to: "{{ node }}"
      vars:
        wal_dir: "{{ site.wal_dirs[node] or (settings.wal_dir if settings.data_dir == data_dir else '') }}"
      when: wal_dir != '' and not wal_dir.startswith(data_dir ~ '/')
