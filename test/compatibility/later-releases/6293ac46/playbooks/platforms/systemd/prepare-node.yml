- name: Issue the certificates of {{ node }}
  etcd_issue_certificates:
  delegate_to: "{{ node }}"
