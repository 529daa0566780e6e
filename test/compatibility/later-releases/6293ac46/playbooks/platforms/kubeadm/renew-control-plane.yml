# kubeadm issues the certificates of Kubernetes on the same day as those of etcd. A node serves again before the next
# has its turn.
- name: "{{ 'Renew' if control_plane else 'Check' }} the certificates of Kubernetes on {{ item }}"
  control_plane_certificates: { days: "{{ days }}", renew: "{{ control_plane }}", timeout: "{{ start_timeout }}" }
  delegate_to: "{{ item }}"
  loop: "{{ plan.leader_last }}"
  register: kubernetes

- name: Report the certificates of Kubernetes that are not renewed
  debug:
    msg: >-
      Kubernetes on {{ item.item }} needs new certificates too, because these are valid only until {{ item.expires }}:
      {{ item.due | join(', ') }}. To renew them
    next: { playbook: renew-certificate, inputs: { control_plane: true, days: "{{ days }}" } }
  loop: "{{ kubernetes.results | rejectattr('changed') | selectattr('due', '!=', []) | list }}"
  loop_control: { label: "{{ item.item }}" }

- name: Report what is left to do
  debug:
    msg: "copies of /etc/kubernetes/admin.conf, such as ~/.kube/config, still have the old certificate. Copy it again"
  when: kubernetes is changed
