- name: Create the directory for certificates on {{ node }}
  directory: { path: "{{ site.certificate_dir }}" }
  delegate_to: "{{ node }}"

# As BCM's own setup does for etcd's nodes: a FULL install then waits for a confirmation before it wipes the disk.
- name: Mark {{ node }} as a data node
  cmsh_device: { node: "{{ node }}", data_node: true }
