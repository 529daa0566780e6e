# etcd reads its certificate for each connection, so it keeps running. `replaced` are results of etcd_certificate.
- name: Issue a new certificate for {{ item.item }}
  etcd_issue_certificates: { days: "{{ days }}" }
  delegate_to: "{{ item.item }}"
  loop: "{{ replaced }}"
  loop_control: { label: "{{ item.item }}" }
