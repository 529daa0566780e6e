# Section 6 of the article: add the node `node` as a member. In another order than the article's: 6.5 comes before 6.4.
# Moving the node to the default overlay restarts its etcd. While it is a learner that costs nothing; as the second voter of
# two it would stop all writes for the time of its restart (2.9 s against 0.2 s measured), and for good if it didn't come back.
#
# Every step looks first, so a node that is half-way is gone on with: `started` never becomes false again once the member
# has joined, so 6.3 is not repeated for a node that 6.5 has moved on already.
- name: "6. Look at the cluster"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: seen

- name: "6. Not a member yet"
  when: node not in seen.member_names
  block:
    - name: "6.1 etcd is stopped on {{ node }}"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
      when: peer_url not in seen.peer_urls

    - name: "6.1 The spool of {{ node }} is empty; what was there is moved aside"
      directory:
        path: "{{ spool }}"
        state: empty
        mode: "0700"
        unless_active: etcd
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ node }}"
      when: peer_url not in seen.peer_urls

    - name: "6.1 {{ node }} has the directory for its certificates"
      directory:
        path: "{{ config_dir }}"
      delegate_to: "{{ node }}"

    - name: "4. Take a snapshot before the change"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"

- name: "6.2 Add {{ node }} as a learner"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ node }}"
    peer_url: "{{ peer_url }}"
    state: learner
  register: added

- name: "6.3 The member has not started yet"
  when: not added.started
  block:
    # BCM restarts all voters at the same moment when an overlay gains a node (section 6.3), so the snapshot must be
    # younger than the last change of the membership.
    - name: "4. Take a snapshot before BCM restarts the voters"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"

    - name: "6.3 Start {{ node }} through {{ learners_overlay }}"
      cmsh_overlay:
        overlays:
          - name: "{{ learners_overlay }}"
            clone_from: "{{ overlay }}"
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: ["{{ node }}"]
            roles:
              - name: Etcd::Host
                options_present: ["--initial-cluster-state=existing"]

    - name: "6.3 etcd runs on {{ node }}"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    - name: "6.3 The voters have come back"
      etcd_health:
        environment_module: "{{ environment_module }}"
        timeout: "{{ start_timeout }}"
        stable_for: 2

- name: "6.4 {{ node }} is in sync"
  wait_for_learner:
    environment_module: "{{ environment_module }}"
    peer_url: "{{ peer_url }}"
    stall: "{{ stall_timeout }}"
  register: learner

- name: "6.5 Note the running etcd of {{ node }}"
  systemd_check:
    unit: etcd
    state: active
    timeout: 60
  delegate_to: "{{ node }}"
  register: running

- name: "6.5 Move {{ node }} to {{ overlay }}"
  cmsh_overlay:
    overlays:
      - name: "{{ learners_overlay }}"
        nodes_absent: ["{{ node }}"]
      - name: "{{ overlay }}"
        nodes_present: ["{{ node }}"]
  register: moved

- name: "6.5 etcd of {{ node }} was restarted"
  systemd_check:
    unit: etcd
    state: active
    other_than_pid: "{{ running.main_pid }}"
    stable_for: "{{ stable_for }}"
    timeout: "{{ start_timeout }}"
  delegate_to: "{{ node }}"
  when: moved is changed

- name: "6.4 {{ node }} is in sync again"
  wait_for_learner:
    environment_module: "{{ environment_module }}"
    peer_url: "{{ peer_url }}"
    stall: "{{ stall_timeout }}"
  when: moved is changed

- name: "6.4 Promote {{ node }}"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ node }}"
    peer_url: "{{ peer_url }}"
    state: voter
  register: promoted

# Before it adds the next learner, etcdctl_member itself waits until all voters have been connected for long enough.
- name: "6.4 The cluster is healthy with {{ node }} as a voter"
  etcd_health:
    environment_module: "{{ environment_module }}"
    stable_for: 2
    timeout: "{{ settle_timeout }}"
  when: promoted is changed
