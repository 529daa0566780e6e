# BCM restarts etcd when its role changes. If the restart failed, or etcd was started by hand, it still has the old
# options.
- name: Read the options of etcd on {{ node }}
  etcd_settings: { options: "{{ ['--data-dir=' ~ site.data_dirs[node]] + site.options }}" }
  delegate_to: "{{ node }}"
  register: started

- name: Check that etcd on {{ node }} runs with the options of its role
  assert:
    that: started.missing == []
    fail_msg: >-
      etcd on {{ node }} runs without {{ started.missing | join(' ') }}, although the role of {{ site.overlay }} has it.
      For the cause, see `events 50` in cmsh
    purpose: To restart etcd while all voters are healthy
    next: { shell: "ssh {{ node }} systemctl restart etcd" }

- name: Check that {{ node }} has the certificates that etcd names
  command: { argv: "{{ ['stat', '--format=%s', '--'] + started.certificate_files }}" }
  delegate_to: "{{ node }}"
  changed_when: false
  when: started.certificate_files != []
