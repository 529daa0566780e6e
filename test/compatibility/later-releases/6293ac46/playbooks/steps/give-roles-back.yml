# Puts the nodes `outside` back into the overlay, after etcd has been started on `node`. BCM restarts the other voters
# for that, which the guard refuses while one of them is down. That refusal must not keep a dead member from being
# started, so the role then has to wait.
- import_tasks: read-site.yml

- vars:
    without_role: "{{ outside | difference(site.configured_nodes) }}"
    other_voters: "{{ plan.members | selectattr('role', 'eq', 'voter') | rejectattr('node', 'in', node) | list }}"
    other_is_down: "{{ other_voters | rejectattr('health', 'eq', 'healthy') | list != [] }}"
    must_wait: >-
      {{ other_is_down and node | intersect(plan.unhealthy_nodes) != [] and 'voters-down' not in allowed_risks }}
  block:
    - include_tasks: give-role.yml
      loop: "{{ [] if must_wait else without_role }}"
      loop_control: { loop_var: node }
    - name: Report the nodes that are still outside the overlay
      debug:
        msg: >-
          Do not reboot {{ without_role | join(', ') }}: outside the overlay, a node loses its data at the next boot. It
          can be put back only when no other voter is down, because BCM then restarts them. `status` shows the next
          step.
      when: must_wait and without_role != []
