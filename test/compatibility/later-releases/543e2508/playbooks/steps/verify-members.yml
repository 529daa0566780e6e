# The end of a procedure that has added the nodes `voters`. Only comparing the data reveals a lost write: members can differ although their
# terms and indexes are equal.
- name: Verify
  block:
    - name: Wait until all voters are healthy and hold the same data
      etcd_health:
        learners: 0
        equal_hashes: true
        stable_for: "{{ watch_for | default(stable_for) }}"
        timeout: "{{ wait_for | default(settle_timeout) }}"
    - name: Check that the members are as requested
      etcd_postconditions: { voters: "{{ voters }}", gone: "{{ plan.gone }}", site: "{{ site }}" }
