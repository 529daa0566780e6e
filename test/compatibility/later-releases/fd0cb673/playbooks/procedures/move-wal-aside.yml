# A write-ahead log in a directory of its own (--wal-dir) goes wherever the data of `stopped_node` go: with it, etcd would start as the old
# member.
- name: "Does {{ stopped_node }} keep its write-ahead log apart?"
  etcd_settings:
  delegate_to: "{{ stopped_node }}"
  register: settings

- name: "Move the write-ahead log of {{ stopped_node }} aside"
  directory:
    path: "{{ wal_dir }}"
    state: empty
    keep: "{{ keep | default(0) }}"
    unless_active: etcd
  delegate_to: "{{ stopped_node }}"
  when: wal_dir != '' and not wal_dir.startswith(site.data_dir ~ '/')
  vars:
    wal_dir: "{{ site.wal_dir or (settings.wal_dir if settings.data_dir == site.data_dir else '') }}"
