# Configures etcd on `node` to run with `options`, now and after every later start.
- name: Write the options on {{ node }}
  etcd_unit: { options: "{{ options }}" }
  delegate_to: "{{ node }}"

- import_tasks: restart-etcd.yml
