# quorate itself writes the unit and the certificates of `new_nodes`. This finds what it could not write, and changes nothing.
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
