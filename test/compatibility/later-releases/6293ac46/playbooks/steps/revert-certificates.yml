# Puts the certificates `pairs` back on `holder`, unless they have expired or are no longer trusted.
- name: Put the old certificates back on {{ holder }}
  etcd_revert_certificates: { pairs: "{{ pairs }}" }
  delegate_to: "{{ holder }}"
  register: reverted

- name: Say what is not put back
  debug:
    msg: "{{ item }}. To get a valid certificate instead"
    next: { playbook: renew-certificate, inputs: { node: "{{ holder if holder in plan.leader_last else omit }}" } }
  loop: "{{ reverted.left }}"
