# Section 6 of the article: add the node `node` as a member. The order differs from the article's: 6.5 comes before 6.4.
# Moving the node to the default overlay restarts its etcd. That costs nothing while it is a learner. If it were the second of two voters,
# writes would stop during its restart (2.9 s instead of 0.2 s measured), and for good if it did not come back.
#
# Every step looks first, so a partly added node is completed. `started` stays true once the member has joined, so 6.3 is not repeated for
# a node that 6.5 has already moved.
- name: "6. Look at the cluster"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: seen

- name: "6. Prepare and add {{ node }}"
  when: node not in seen.member_names
  block:
    - name: "6.1 Is etcd stopped on {{ node }}?"
      systemd_check:
        unit: etcd
        state: inactive
        timeout: 0
      delegate_to: "{{ node }}"
      when: peer_url not in seen.peer_urls

    - name: "6.1 Move old data of etcd on {{ node }} aside"
      directory:
        path: "{{ site.data_dir }}"
        state: empty
        keep: "{{ keep }}"
        mode: "0700"
        unless_active: etcd
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ node }}"
      when: peer_url not in seen.peer_urls

    - name: "6.1 Move an old write-ahead log on {{ node }} aside"
      include_tasks: move-wal-aside.yml
      when: peer_url not in seen.peer_urls
      vars:
        stopped_node: "{{ node }}"

    - name: "6.1 Create the directory for certificates on {{ node }}"
      directory:
        path: "{{ site.certificate_dir }}"
      delegate_to: "{{ node }}"

    - name: "4. Take a snapshot before the change"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"

- name: "6.2 Add {{ node }} as a learner"
  etcdctl_member:
    environment_module: "{{ environment_module }}"
    name: "{{ node }}"
    peer_url: "{{ peer_url }}"
    other_peer_urls: "{{ site.all_peer_urls[node] | difference([peer_url]) }}"
    state: learner
  register: added

- name: "6.3 Start the new member"
  when: not added.started
  block:
    # BCM restarts all voters at once when an overlay gains a node (section 6.3), so the snapshot must be
    # newer than the last membership change.
    - name: "4. Take a snapshot before BCM restarts the voters"
      etcd_snapshot:
        environment_module: "{{ environment_module }}"
        directory: "{{ backup_dir }}"
        keep: "{{ keep }}"

    - name: "6.3 Start {{ node }} through {{ site.learners_overlay }}"
      cmsh_overlay:
        overlays:
          - name: "{{ site.learners_overlay }}"
            clone_from: "{{ site.overlay }}"
            priority: 510
            all_head_nodes: false
            categories: []
            nodes: ["{{ node }}"]
            roles:
              - name: Etcd::Host
                options_present: ["--initial-cluster-state=existing"]

    - name: "6.3 Does etcd run on {{ node }}?"
      systemd_check:
        unit: etcd
        state: active
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ node }}"

    - name: "6.3 Are all voters healthy again?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        timeout: "{{ start_timeout }}"
        stable_for: 2

- name: "6.4 Is {{ node }} in sync?"
  wait_for_learner:
    environment_module: "{{ environment_module }}"
    peer_url: "{{ peer_url }}"
    stall: "{{ stall_timeout }}"
  register: learner

- name: "6.5 Note the process of etcd on {{ node }}"
  systemd_check:
    unit: etcd
    state: active
    timeout: 60
  delegate_to: "{{ node }}"
  register: running

# BCM restarts all other voters if it did not run etcd on this one before: it was started by hand, or its overlay had been emptied.
- name: "4. Take a snapshot before BCM restarts the other voters"
  etcd_snapshot:
    environment_module: "{{ environment_module }}"
    directory: "{{ backup_dir }}"
    keep: "{{ keep }}"
  when: node in seen.voter_names and node not in site.nodes

- name: "6.5 Move leadership to {{ node }}, the voter that BCM does not restart"
  etcd_move_leader:
    environment_module: "{{ environment_module }}"
    to: "{{ node }}"
  when: node in seen.voter_names and node not in site.nodes

- name: "6.5 Move {{ node }} to {{ site.overlay }}"
  cmsh_overlay:
    overlays:
      - name: "{{ site.learners_overlay }}"
        nodes_absent: ["{{ node }}"]
      - name: "{{ site.overlay }}"
        nodes_present: ["{{ node }}"]
  register: moved

# If BCM did not run etcd there before, it may leave the running process alone.
- name: "6.5 Does BCM run etcd on {{ node }}?"
  systemd_check:
    unit: etcd
    state: active
    other_than_pid: "{{ running.main_pid if node in site.nodes else omit }}"
    stable_for: "{{ stable_for }}"
    timeout: "{{ start_timeout }}"
  delegate_to: "{{ node }}"
  when: moved is changed

- name: "6.4 Is {{ node }} in sync again?"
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
    other_peer_urls: "{{ site.all_peer_urls[node] | difference([peer_url]) }}"
    state: voter
  register: promoted

# Before it adds the next learner, etcdctl_member waits until all voters have been connected for long enough.
- name: "6.4 Is the cluster healthy with {{ node }} as a voter?"
  etcd_health:
    environment_module: "{{ environment_module }}"
    stable_for: 2
    timeout: "{{ settle_timeout }}"
  when: promoted is changed

- name: "6.3 Update the API servers"
  import_tasks: update-api-servers.yml
