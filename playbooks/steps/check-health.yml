# Section 1 of the vendor's article.
- name: Check that all voters are healthy
  etcd_health:
    stable_for: "{{ stable_for }}"
    count_proven: true
    timeout: "{{ stable_for + 10 }}"
