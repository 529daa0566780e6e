# Checks that quorate will be able to write the unit and the certificates on `new_nodes`. Changes nothing.
- check_mode: true
  block:
    - name: Check that {{ item }} can get a unit
      etcd_unit:
      delegate_to: "{{ item }}"
      loop: "{{ new_nodes }}"
      changed_when: false
    - name: Check that {{ item }} can get certificates
      etcd_issue_certificates:
      delegate_to: "{{ item }}"
      loop: "{{ new_nodes }}"
      changed_when: false
