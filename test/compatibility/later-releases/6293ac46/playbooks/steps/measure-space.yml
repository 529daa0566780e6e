- name: Measure the databases
  etcd_space:
  register: before

- name: Show the space in use
  debug: { msg: "{{ before.summary }}{{ '; etcd accepts no writes (NOSPACE)' if before.nospace else '' }}" }
