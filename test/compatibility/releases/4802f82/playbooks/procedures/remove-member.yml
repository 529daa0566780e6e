# Section 5 of the article: take the node `node` out of etcd and out of BCM's overlays. Of two voters the member goes first
# (5.2 before 5.1): stopping one of two stops all writes, and then nothing can be removed any more.
#
# Every step looks first, so a node that is half-way is gone on with, and one that is gone is left alone. A node that does not
# answer is removed too; what fences it then is that BCM no longer starts etcd on it.
- name: "5. Look at the cluster"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: going

- name: "5. {{ node }} answers"
  command:
    argv: [ssh, -o, BatchMode=yes, -o, ConnectTimeout=5, "{{ node }}", "true"]
    repeatable: true
  register: answer
  changed_when: false
  failed_when: false

- name: "4. Take a snapshot before the removal"
  etcd_snapshot:
    environment_module: "{{ environment_module }}"
    directory: "{{ backup_dir }}"
  when: node in going.member_names or peer_url in going.peer_urls

- name: "5. {{ node }} does not lead"
  etcd_move_leader:
    environment_module: "{{ environment_module }}"
    away_from: "{{ node }}"
  when: node in going.voter_names

- name: "5.2 Remove {{ node }}, one of two voters, before it is stopped"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ node }}"
    peer_url: "{{ peer_url }}"
    state: absent
  when: node in going.voter_names and going.voters == 2

- name: "5.1 Take {{ node }} out of the overlays"
  cmsh_overlay:
    overlays:
      - name: "{{ overlay }}"
        nodes_absent: ["{{ node }}"]
      - name: "{{ learners_overlay }}"
        nodes_absent: ["{{ node }}"]

- name: "5.1 etcd is stopped on {{ node }}"
  systemd_check:
    unit: etcd
    state: inactive
    timeout: "{{ stop_timeout }}"
  delegate_to: "{{ node }}"
  when: answer.rc == 0

- name: "5.2 Remove {{ node }}"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ node }}"
    peer_url: "{{ peer_url }}"
    state: absent

# What was a member must never run with its old data again.
- name: "5.2 The data of {{ node }} is moved aside"
  directory:
    path: "{{ spool }}"
    state: empty
    mode: "0700"
    unless_active: etcd
    environment_module: "{{ environment_module }}"
  delegate_to: "{{ node }}"
  when: answer.rc == 0
