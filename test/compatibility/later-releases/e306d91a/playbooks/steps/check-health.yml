# Section 1 of the vendor's article. A voter on one of the nodes `to_be_added` that has never started is cleaned up later.
- name: Check that all voters are healthy, with a version of etcd that is safe to change
  etcd_health:
    min_version: 3.4.4
    may_be_unstarted: "{{ to_be_added | default([]) }}"
    stable_for: "{{ stable_for }}"
    count_proven: true
    timeout: "{{ stable_for + 10 }}"
