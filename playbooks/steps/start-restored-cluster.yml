# Starts the members whose data restore-cluster.yml has put in place.
- name: Start the new cluster
  block:
    - include_tasks: platforms/{{ site.steps }}/start-members.yml
      vars: { refill: "{{ restore.refill }}", members: "{{ restore.members }}", restored_from: "{{ snapshot }}" }
    - name: Report that {{ site.overlay }} now lists its nodes by name
      debug:
        msg: >-
          {{ site.overlay }} no longer applies to categories or head nodes, because that would start old members that
          are left out
      when: restore.record.bound_nodes != [] and restore.refill.categories is not defined
    - name: Wait until etcd runs on {{ item }}
      wait_for_etcd: { timeout: "{{ start_timeout }}" }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
      loop_control: { parallel: true }
    # A snapshot holds the alarms of the old cluster. If this fails, the next task says why.
    - name: Clear the NOSPACE alarm of the old cluster
      etcd_disarm: { via: "{{ nodes }}" }
      failed_when: false
      when: not check_mode
    - name: Wait until the new cluster has a quorum
      etcd_health:
        via: "{{ nodes }}"
        voters: "{{ nodes | length }}"
        stable_for: 0
        timeout: "{{ start_timeout }}"
      when: not check_mode
      register: new_quorum
