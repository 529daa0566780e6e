# A node that does not answer starts etcd when it is back. If it was removed meanwhile, the others refuse it.
- name: Stop etcd and the API server on {{ node }}
  etcd_pod: { state: stopped, timeout: "{{ stop_timeout | default(120) }}" }
  delegate_to: "{{ node }}"
  when: node in site.configured_nodes
  ignore_unreachable: "{{ may_fail | default(false) }}"
  register: stopping

# The join record permits resetting the node, so it must be removed from a node whose member has been a voter.
- name: Remove the record of an interrupted join from {{ node }}
  file: { path: /etc/kubernetes/quorate-join, state: absent }
  delegate_to: "{{ node }}"
  when: node in present.voter_nodes | default([])
  ignore_unreachable: "{{ may_fail | default(false) }}"

- name: Report what is left to do for {{ node }}
  debug:
    msg: >-
      {{ node }} leaves etcd, and its API server cannot serve without it. Unless the node is to get a member again, take
      it out of the load balancer, delete its Node object with `kubectl delete node`, and run `kubeadm reset` there
      before it is used for anything else
  when: site.traits.local_api_servers and node not in plan.to_add | default([])
