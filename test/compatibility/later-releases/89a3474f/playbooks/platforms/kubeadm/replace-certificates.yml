# etcd reads its certificates for each connection, so it keeps running. `replaced` are results of etcd_certificate.
- name: Renew the certificate {{ item[1] }} on {{ item[0].item }}
  command: { argv: [kubeadm, certs, renew, "{{ item[1] }}"], repeatable: true }
  delegate_to: "{{ item[0].item }}"
  loop: "{{ replaced | product(['etcd-server', 'etcd-peer']) | list }}"
  loop_control: { label: "{{ item[0].item }}: {{ item[1] }}" }
