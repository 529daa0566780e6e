# Moves a separate write-ahead log (--wal-dir) aside along with the data of `node`. Otherwise etcd would start as the old member.
- name: Read where {{ node }} keeps its write-ahead log
  etcd_settings:
  delegate_to: "{{ node }}"
  register: settings

- name: Move the write-ahead log of {{ node }} aside
  directory: { path: "{{ wal_dir }}", state: empty, keep: "{{ keep | default(0) }}", unless_active: etcd }
  delegate_to: "{{ node }}"
  when: wal_dir != '' and not wal_dir.startswith(site.data_dirs[node] ~ '/')
  vars:
    wal_dir: "{{ site.wal_dirs[node] or (settings.wal_dir if settings.data_dir == site.data_dirs[node] else '') }}"
