# BCM restarts etcd when its role changes. If the restart failed, or etcd was started by hand, etcd on `member` still has the old options.
- name: "6.3 Read the options of etcd on {{ member }}"
  etcd_settings:
    options: "{{ ['--data-dir=' ~ site.data_dir] + site.options }}"
  delegate_to: "{{ member }}"
  register: started

- name: "6.3 Does etcd on {{ member }} run with the options of its role?"
  assert:
    that: started.missing | length == 0
    fail_msg: >-
      etcd on {{ member }} runs without {{ started.missing | join(' ') }}, although the role
      of {{ site.overlay }} has it. For the cause, see BCM's events: cmsh -c 'events 50'. To restart etcd while all
      voters are healthy: ssh {{ member }} systemctl restart etcd
