# Configures etcd on `node` to run with `options`, now and after every later start. `undoes` is set if they are the
# former options.
- name: Read the process ID of etcd on {{ node }}
  systemd_service: { name: etcd }
  delegate_to: "{{ node }}"
  register: process

- name: Note which process has the former options
  set_fact: { former_pid: "{{ process.main_pid }}" }
  when: undoes is not defined

- name: Write the options on {{ node }}
  etcd_unit: { options: "{{ options }}" }
  delegate_to: "{{ node }}"

- import_tasks: restart-etcd.yml
  when: undoes is not defined or process.main_pid == 0 or process.main_pid != former_pid | default(0)
