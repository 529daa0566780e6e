# Section 5.2 for a member on a host that BCM does not know, so that only etcd can be changed. `member` is its entry in the result of
# etcd_status.
- name: "4. Take a snapshot before the removal"
  etcd_snapshot:
    environment_module: "{{ environment_module }}"
    directory: "{{ backup_dir }}"
    keep: "{{ keep }}"

- name: "5.2 Remove the member {{ id }}"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    peer_url: "{{ member.peer_url }}"
    state: absent

- name: "5.2 How to stop etcd on the member's host"
  debug:
    msg: "BCM does not know the host of {{ member.peer_url }}: stop etcd there yourself, and move its data aside"
  when: member.started
