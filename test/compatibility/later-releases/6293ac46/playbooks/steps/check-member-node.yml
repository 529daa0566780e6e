# Runs the preflight checks for `node`.
- name: Check that etcd runs on {{ node }}
  wait_for_etcd: { timeout: 0 }
  delegate_to: "{{ node }}"

- include_tasks: platforms/{{ site.steps }}/check-member.yml
  when: site.traits.writes_settings

- name: Check that {{ node }} has enough disk space
  command: { argv: [df, --output=avail, --block-size=1M, "{{ site.data_dirs[node] }}"] }
  delegate_to: "{{ node }}"
  changed_when: false
  register: room
  failed_when: (room.stdout_lines | last | trim | int) < min_free_mb
