# The steps that remove-member and cancel-add share once their preconditions hold. `plan` is the result of
# etcd_preconditions.
- include_tasks: remove-member.yml
  loop: "{{ plan.to_remove }}"
  loop_control: { loop_var: node }
  vars: { steps: "{{ plan.node_steps[node] }}" }

- include_tasks: platforms/{{ site.steps }}/unmark-nodes.yml
  when: unmark and site.traits.has_head_node

- name: Remove the member {{ id }}
  when: plan.unplaced_url != ''
  block:
    - name: Take a snapshot before the removal
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
    - name: Remove the member {{ id }}
      etcdctl_member: { peer_url: "{{ plan.unplaced_url }}", state: absent }
    - name: Report that its host is unknown
      debug:
        msg: >-
          the member at {{ plan.unplaced_url }} had no node of its own in the inventory: if an etcd listens for peers at
          exactly that URL, stop it yourself, and move its data aside

# The API servers' configuration is stored in etcd, which rejects writes during an alarm. They still work if they list a
# removed member. BCM lists every node with the role, so if several former members are left over, only the run for the
# last one updates that list.
- include_tasks: platforms/{{ site.steps }}/update-member-lists.yml
  vars:
    was_member: "{{ plan.to_remove | intersect(plan.member_nodes) != [] or plan.unplaced_url != '' }}"
    left_over: "{{ site.configured_nodes | difference(plan.member_nodes + plan.to_remove) }}"
  when: plan.alarms == [] and (was_member or left_over == [] or not site.traits.has_head_node)
- name: Report that the API servers must be updated later
  debug:
    msg: the API servers of Kubernetes may still list the removed member. When the alarm is cleared
    next: { playbook: update-api-servers }
  when: plan.alarms != [] and site.traits.updates_api_servers

- name: Verify
  block:
    - name: Check that the member is gone
      etcd_postconditions: { gone: "{{ plan.gone }}", site: "{{ site }}" }
      register: after
    - name: Wait until the remaining voters hold the same data
      etcd_health:
        known_alarms: "{{ plan.alarms }}"
        equal_hashes: "{{ not plan.data_differ }}"
        stable_for: 2
        timeout: "{{ settle_timeout }}"
      when: after.all_healthy
    - name: Report that their data differ
      debug:
        msg: "the remaining voters hold different data, as they did before the removal. To see what to do"
        next: status
      when: plan.data_differ
    - name: Report alarms
      debug: { msg: "{{ after.alarm_advice }}" }
      when: after.alarms != []
