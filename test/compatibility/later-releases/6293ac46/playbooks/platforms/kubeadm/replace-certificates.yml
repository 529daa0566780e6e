# etcd reads its certificates for each connection, so it keeps running. `replaced` are results of etcd_certificate.
- name: Renew the certificates of {{ item.item }}
  kubeadm_certificates: { pairs: "{{ item.pairs }}" }
  delegate_to: "{{ item.item }}"
  loop: "{{ replaced }}"
  loop_control: { label: "{{ item.item }}" }
