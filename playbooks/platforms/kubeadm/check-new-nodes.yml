# A node that is not a control plane yet joins with kubeadm. That needs a cluster that works, so it cannot be one of the
# `new_members` of a restore.
- name: Check that {{ item }} is a control-plane node
  etcd_pod: { state: started, members: "{{ new_members | default([]) }}", api_server: false }
  delegate_to: "{{ item }}"
  loop: "{{ new_nodes if new_members is defined else [] }}"
  check_mode: true
  changed_when: false

- name: Check that the API server on {{ item }} can be stopped
  api_server: { state: stopped }
  delegate_to: "{{ item }}"
  loop: "{{ api.hosts | default([]) if new_members is defined else [] }}"
  check_mode: true
  changed_when: false

- name: Check that {{ item }} can join the control plane
  kubeadm_preflight:
    peer_url: "{{ site.peer_urls[item] }}"
    config: "{{ lookup('file', join_config | default('')) if join_config | default('') != '' else '' }}"
  delegate_to: "{{ item }}"
  loop: "{{ [] if new_members is defined else new_nodes }}"
  register: preflight

# Clients would be let in, audited or admitted differently, depending on the API server that they reach. A repair goes
# on, and its plan names the options.
- name: Check that the new API servers get the options of the others
  vars:
    lacking: "{{ preflight.results | map(attribute='lacking_options', default=[]) | flatten | unique | list }}"
  assert:
    that: lacking == [] or 'api-server-differs' in allowed_risks
    fail_msg: >-
      the other API servers have {{ lacking | join(', ') }}, which kubeadm would not give to a new one in the same way.
      Make apiServer.extraArgs in the ConfigMap kubeadm-config agree with their manifests
    again_with: --allow api-server-differs
  when: new_members is not defined and plan.healthy_voter_nodes | length == plan.voters

- name: Warn of differences from the other nodes
  debug: { msg: "{{ item }}", in_plan: true }
  loop: "{{ preflight.results | map(attribute='differences', default=[]) | flatten }}"
