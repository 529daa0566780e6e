# The manifests keep their lists of members: an edit would restart etcd, and `kubeadm upgrade` resets the list anyway.
- name: Report what is left to do
  debug:
    msg: make sure that the load balancer of the control plane leads to {{ plan.to_add | join(', ') }}
  when: plan.to_add != []
