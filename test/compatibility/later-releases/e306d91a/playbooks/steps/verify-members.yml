# Verifies the cluster after the nodes `voters` were added. Only comparing the data reveals a lost write: members can differ although their
# terms and indexes are equal. The time since the last promotion counts toward the observation period, unless the caller sets `watch_for`.
- name: Verify
  block:
    - name: Wait until all voters are healthy and hold the same data
      etcd_health:
        learners: 0
        equal_hashes: true
        stable_for: "{{ watch_for | default(stable_for) }}"
        count_proven: "{{ watch_for is not defined }}"
        timeout: "{{ wait_for | default(settle_timeout) }}"
    - name: Check that the members are as requested
      etcd_postconditions: { voters: "{{ voters }}", gone: "{{ plan.gone }}", site: "{{ site }}" }
