# Builds the data of the new members beside the old data, on all nodes at once. etcd_restore later only puts them in
# place.
- name: Build the new data on {{ item }}
  etcd_prepare_restore:
    snapshot: "{{ file.path }}"
    sha256: "{{ file.sha256 }}"
    name: "{{ site.member_names[item] }}"
    members: "{{ restore.members }}"
    token: "{{ restore.token }}"
    bump_revision: "{{ restore.bump_revision }}"
    without_checksum: "{{ without_checksum }}"
    dest: "{{ site.data_dirs[item] }}"
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  loop_control: { parallel: true }
