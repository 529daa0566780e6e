# Section 5 of the article: take the node `node` out of etcd and out of BCM's overlays. With two voters, the member is removed before it is
# stopped (5.2 before 5.1): stopping one of two stops all writes, and then no member can be removed any more.
#
# Every step looks first, so a partly removed node is completed, and one that is gone is left alone. A node that does not answer is removed
# too: it stays fenced because BCM no longer starts etcd on it.
- name: "5. Look at the cluster"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: going

# A member may have another name than its node.
- name: "5. Note the name of the member"
  set_fact:
    listed_as: "{{ member_name | default(node, true) }}"

- name: "5. Does {{ node }} answer?"
  ping:
  delegate_to: "{{ node }}"
  ignore_unreachable: true
  register: answer

- name: "5. Report that {{ node }} does not answer"
  debug:
    msg: >-
      {{ node }} does not answer, so it is not checked that etcd stops there, and its data stay in {{ site.data_dir }}. BCM no longer starts
      etcd there, and add-member moves the data aside
  when: answer is unreachable

- name: "4. Take a snapshot before the removal"
  etcd_snapshot:
    environment_module: "{{ environment_module }}"
    directory: "{{ backup_dir }}"
    keep: "{{ keep }}"
  when: node in going.member_names or peer_url in going.peer_urls

- name: "5. Move leadership away from {{ node }}"
  etcd_move_leader:
    environment_module: "{{ environment_module }}"
    away_from: "{{ node }}"
  when: listed_as in going.voter_names

- name: "5.2 Remove {{ node }}, one of two voters, before it stops"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ listed_as }}"
    peer_url: "{{ peer_url }}"
    state: absent
  when: listed_as in going.voter_names and going.voters == 2

- name: "5.1 Take {{ node }} out of the overlays"
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        nodes_absent: ["{{ node }}"]
      - name: "{{ site.learners_overlay }}"
        nodes_absent: ["{{ node }}"]

- name: "5.1 Is etcd stopped on {{ node }}?"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ node }}"
  when: answer is reachable

- name: "5.2 Remove {{ node }}"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ listed_as }}"
    peer_url: "{{ peer_url }}"
    state: absent

- name: "6.3 Update the API servers"
  import_tasks: update-api-servers.yml

# A removed member must never run with its old data again. A broken disk does not keep the member from being replaced: BCM no longer starts
# etcd there, and add-member needs the directory to be empty.
- name: "5.2 Move the data of {{ node }} aside"
  directory:
    path: "{{ site.data_dir }}"
    state: empty
    keep: "{{ keep }}"
    mode: "0700"
    unless_active: etcd
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  when: answer is reachable
  ignore_errors: true
  register: old_data

- name: "5.2 Move the write-ahead log of {{ node }} aside"
  include_tasks: move-wal-aside.yml
  when: answer is reachable and old_data is not failed
  vars:
    stopped_node: "{{ node }}"

- name: "5.2 Report that the old data stay on {{ node }}"
  debug:
    msg: >-
      the old data stay in {{ site.data_dir }} on {{ node }}, because they cannot be moved. BCM no longer starts etcd there. Before the node
      is used again, repair or replace its disk
  when: answer is reachable and old_data is failed
