# Starts the old cluster again, because it has accepted writes that the restore may not discard, and then fails.
# `compared` is the result of etcd_restore_compare. No data have been replaced yet.
- name: Start the old cluster again
  block:
    - include_tasks: platforms/{{ site.steps }}/start-members.yml
      vars: { nodes: "{{ compared.old_nodes }}", refill: "{{ compared.refill }}" }
    - name: Wait until {{ item }} is healthy
      wait_for_member:
        name: "{{ item }}"
        stable_for: 0
        timeout: "{{ start_timeout }}"
        tolerate_for: "{{ start_timeout }}"
        via: "{{ compared.old_nodes }}"
      loop: "{{ plan.healthy_voter_nodes | intersect(compared.old_nodes) }}"
      register: waited
      until: waited.healthy
      retries: 30
      delay: 1
    - import_tasks: start-api-servers.yml
      vars: { serving_nodes: [] }

- name: Remove what the restore has left
  block:
    - name: Remove the new data from {{ item }}
      etcd_discard_restore: { dest: "{{ site.data_dirs[item] }}" }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
    - name: Put the record of the earlier restore back
      copy: { dest: "{{ record }}", content: "{{ earlier.record | to_json }}\n" }
      delegate_to: "{{ item }}"
      loop: "{{ record_hosts }}"
    - name: Report that nothing was restored
      assert:
        that: compared.newer_node == ''
        fail_msg: >-
          nothing was restored, and the old cluster runs again, because it accepted writes before it was stopped:
          {{ compared.conflict }}. A restore would discard them, which takes --allow newer-data; restore-keys brings
          single keys back without that
        purpose: To see whether the cluster needs anything
        # Neither a resume nor the same command would get further.
        again_with: ""
        next: status
