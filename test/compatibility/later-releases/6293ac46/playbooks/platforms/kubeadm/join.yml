# Starts the new member on `node`, or makes sure that one which was started by hand comes back after a reboot.
# If kubeadm has joined the node, its member is a voter already.
- name: Read the members
  etcd_status:
  register: joined

- when: "'join' in steps and node not in joined.voter_nodes"
  block:
    - name: Start etcd on {{ node }}
      etcd_pod: { state: started, joins: true, api_server: false, timeout: "{{ start_timeout }}" }
      delegate_to: "{{ node }}"
    - name: Wait until etcd runs on {{ node }}
      wait_for_etcd:
        timeout: "{{ start_timeout }}"
        data_dir: "{{ site.data_dirs[node] }}"
        db_size: "{{ plan.db_size }}"
      delegate_to: "{{ node }}"

- name: Check that the kubelet keeps etcd running on {{ node }}
  wait_for_etcd: { timeout: "{{ start_timeout }}" }
  delegate_to: "{{ node }}"
  when: "'join' not in steps or node in joined.voter_nodes"
