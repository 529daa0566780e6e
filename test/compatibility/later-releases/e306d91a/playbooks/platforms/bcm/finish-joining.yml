# Moves `node` to the overlay of the voters, which may restart its etcd. `seen` is the cluster before that, and `had_started` is true if
# the member ran before this run.
- name: Read the process ID of etcd on {{ node }}
  systemd_check: { unit: etcd, timeout: 60 }
  delegate_to: "{{ node }}"
  register: running

- when: had_started
  vars: { is_voter: "{{ node in seen.voter_nodes }}" }
  block:
    - name: Take a snapshot before BCM restarts a voter
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}", reuse: true }
      when: is_voter or node not in site.nodes
    # BCM restarts all other voters if it did not run etcd on this one before: it was started by hand, or its overlay had been emptied.
    - name: Move leadership to {{ node }}, which keeps running
      etcd_move_leader: { to: "{{ node }}" }
      when: is_voter and node not in site.nodes
    - name: Move leadership away from {{ node }}, which restarts
      etcd_move_leader: { away_from: "{{ node }}" }
      when: is_voter and seen.voters > 1 and node in site.joining_nodes + site.trial_nodes

# Section 6.5 of the vendor's article. It comes before the promotion of 6.4, because a learner's restart costs nothing.
- name: Move {{ node }} to the voters' overlay
  cmsh_overlay:
    overlays:
      - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
      - { name: "{{ site.overlay }}", nodes_present: ["{{ node }}"] }
      - { name: "{{ site.overlay }}-new-options", nodes_absent: ["{{ node }}"] }
  register: moved

- when: moved is changed
  # If the settings of the node stay the same, or BCM did not run etcd there, it may leave the running process alone.
  vars: { restarts: "{{ node in site.differing_nodes or not had_started }}" }
  block:
    - name: Wait until BCM runs etcd on {{ node }}
      systemd_check: { unit: etcd, other_than_pid: "{{ running.main_pid if restarts else omit }}", timeout: "{{ start_timeout }}" }
      delegate_to: "{{ node }}"
    # These three waits share one observation period.
    - name: Wait until {{ node }} is in sync again
      wait_for_learner: { peer_url: "{{ peer_url }}", data_dir: "{{ site.data_dirs[node] }}", stall: "{{ stall_timeout }}", timeout: 0 }
    - name: Wait until etcd runs steadily on {{ node }}
      systemd_check: { unit: etcd, stable_for: "{{ stable_for }}", count_proven: "{{ restarts }}", timeout: "{{ start_timeout }}" }
      delegate_to: "{{ node }}"
    - name: Wait until the voters are stable
      etcd_health: { known_alarms: "{{ seen.alarms }}", stable_for: 2, count_proven: true, timeout: "{{ start_timeout }}" }
