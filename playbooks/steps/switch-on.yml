# Brings back the node `item`, which is shut down or booting. Adds it to `booted` unless it was up already.
- name: Switch {{ item }} on
  block:
    - name: Switch {{ item }} on
      etcd_node_power: { node: "{{ item }}", state: "on" }
      register: switched
    - name: Note that its boot starts etcd
      set_fact: { booted: "{{ booted | default([]) + [item] }}" }
      when: switched is changed or item in plan.booting
    - name: Wait until {{ item }} is up
      wait_for_node: { node: "{{ item }}", timeout: "{{ boot_timeout }}", refusal: "{{ switched.refusal }}" }
    - name: Look for the data on {{ item }}
      etcd_unit_check: { cluster_id: "{{ plan.cluster_id }}", unit_required: false }
      delegate_to: "{{ item }}"
      register: disk
    - name: Check that {{ item }} still has its data
      assert:
        that: disk.cluster_id != ''
        fail_msg: "{{ item }} is back without the data of its member: {{ disk.data_dir }} is empty"
        purpose: To set it up anew, with the data of the others
        again_with: ""
        next: { playbook: replace-failed-member, inputs: { node: "{{ item }}" } }
      when: disk is not skipped
