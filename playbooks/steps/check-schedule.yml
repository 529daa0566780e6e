# Checks the inputs of schedule-snapshots. Registers `plan`, and without a head node `site` and `asked`.
- name: Check the cluster
  block:
    - name: Check that the platform can keep a schedule
      etcd_preconditions: { of: schedule-snapshots, on_members: true }
      register: plan
    - name: Check that the names can be written into a unit
      assert:
        that:
          - backup_dir is match('(/[A-Za-z0-9_./-]+)?$')
          - plan.etcd_cluster is match('[A-Za-z0-9_.-]+$')
        fail_msg: backup_dir must be an absolute path; it and etcd_cluster may have only letters, digits and _ . - /
    - name: Check that the cluster has members
      assert:
        that: every == 'never' or groups.etcd | length > 0
        fail_msg: no node runs a member of an etcd cluster {{ plan.etcd_cluster }}
        purpose: To see the clusters
        next: { shell: quorate inventory }
    - name: Find the hosts of the members
      etcd_site:
      register: site
      when: not plan.has_head_node
    - name: Find out whether {{ item }} answers
      ping:
      delegate_to: "{{ item }}"
      loop: "{{ [] if plan.has_head_node else site.nodes + site.free_nodes }}"
      loop_control: { parallel: true }
      ignore_unreachable: true
      register: asked
