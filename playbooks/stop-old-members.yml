# Stops etcd for good on the nodes of a history that you have given up with `quorate status --accept`, and then saves
# their data in `backup_dir`/replaced, on a host that stays. It needs no quorum, and changes no list of members. It also
# saves the data of a former member that has come back after a recovery, and ends their protection.
#
#   quorate run stop-old-members -e nodes=node002,node003
- name: Stop old members and save their data
  hosts: headnode
  expect_hosts: 1
  params:
    nodes: { type: nodes, minItems: 1, description: The nodes of the old members }
  common_params: [overlay, learners_overlay, etcd_cluster, spool, backup_dir, stop_timeout]
  tasks:
    - name: Check the nodes
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that the cluster does not need their data
          etcd_old_members: { nodes: "{{ nodes }}" }
          register: plan

    - name: Stop the old members
      block:
        - include_tasks: platforms/{{ site.steps }}/stop-member.yml
          loop: "{{ nodes }}"
          loop_control: { loop_var: node }
        - name: Wait until etcd has stopped on {{ item }}
          wait_for_etcd: { state: inactive, timeout: "{{ stop_timeout }}" }
          delegate_to: "{{ item }}"
          loop: "{{ nodes }}"
          loop_control: { parallel: true }

    # Clients may have written to them until now.
    - name: Save their data
      block:
        - name: Save the data of {{ nodes | join(', ') }}
          etcd_save_data:
            hosts: "{{ nodes }}"
            data_dirs: "{{ site.data_dirs }}"
            directory: "{{ backup_dir }}/replaced"
            leaving: true
            staying: "{{ plan.staying }}"
            required: "{{ 'only-copy' not in allowed_risks }}"
          register: old_copies
        - name: Say which data are saved
          debug: { msg: "{{ old_copies.summary }}", in_plan: true }
          when: old_copies.summary != ''
        - name: End the protection of {{ nodes | join(', ') }}
          etcd_data_protection: { nodes: "{{ nodes }}", state: absent, backup_dir: "{{ backup_dir }}" }
          when: site.traits.has_head_node
