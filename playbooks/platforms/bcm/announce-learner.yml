# Says in the plan what else the start of a learner on `node` does. `api_before` is the result of api_server_status.
- name: Announce the learners' overlay
  debug: { msg: "it uses the overlay {{ site.learners_overlay }}, which stays", in_plan: true, at_step: true }
  when: node == plan.to_finish | first
- name: Announce the restart of the API servers
  debug:
    msg: >-
      BCM also restarts the API server of Kubernetes on
      {{ api_before.units | join(', ') }}{{ ', for each node' if plan.to_finish | length > 1 else '' }}
    in_plan: true
    at_step: true
  when: api_before.units != [] and node == plan.to_finish | first
- name: Say with which options the learner starts
  vars:
    own_options: "{{ site.learner_options | difference(site.options + ['--initial-cluster-state=existing']) }}"
  debug:
    msg: >-
      {{ node }} starts with the members' options, and with those that only the learners have:
      {{ own_options | join(' ') }}
    in_plan: true
  when: own_options != []
