# Brings up to date whatever depends on who the members are. After an addition, `new_voters` has the nodes that were to
# be added.
- name: Update the settings of the voters
  when: new_voters is defined
  block:
    # The member that founded the cluster may still name only itself in --initial-cluster, and would found another
    # cluster if it ever started without its data. The new settings count from the next start on.
    - name: Read the voters
      etcd_status:
      register: listed
    - name: Have etcd on {{ item }} join the others at its next start
      etcd_unit: { joins: true }
      delegate_to: "{{ item }}"
      loop: "{{ listed.voter_nodes }}"
      when: listed.voters > 1
      # `status` warns of settings that could not be changed.
      ignore_errors: true
      ignore_unreachable: true

- import_tasks: ../../steps/inherit-schedule.yml
  vars: { heirs: "{{ new_voters | default([]) }}", holders: "{{ plan.healthy_voter_nodes | default([]) }}" }
  when: new_voters is defined

- import_tasks: ../../steps/check-api-server-lists.yml
