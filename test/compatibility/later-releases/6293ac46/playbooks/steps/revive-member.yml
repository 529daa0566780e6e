# Part of an undo: starts or restarts etcd on those of `nodes` that do not serve, and leaves the others running.
- when: nodes != []
  block:
    - name: Find out whether {{ nodes | join(', ') }} serves
      etcd_preconditions: { of: renew-certificate }
      register: serving
    - include_tasks: platforms/{{ serving.steps }}/start-etcd.yml
      vars: { hanging: "{{ nodes | reject('in', serving.healthy_voter_nodes) | list if serving.has_quorum else [] }}" }
    - name: Wait until {{ item }} is healthy
      wait_for_member: { name: "{{ item }}", timeout: "{{ timeout }}" }
      loop: "{{ nodes | reject('in', serving.healthy_voter_nodes) | list }}"
