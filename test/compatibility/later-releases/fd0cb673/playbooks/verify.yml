# Section 7.2, last part: is every member accepted, healthy, and in sync with the others? Changes nothing.
#
#   quorate run verify
- name: Verify the members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    overlay:
      description: The configuration overlay whose nodes run etcd; read from BCM by default
      type: string
      default: ""
    learners_overlay:
      description: The configuration overlay that starts a node as a learner; by default, the name of `overlay` with -learners appended
      type: string
      default: ""
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
    stable_for:
      description: Seconds that every voter must be healthy
      type: number
      minimum: 0
      default: 6
    api_hosts:
      description: The hosts with an API server of Kubernetes, or `none`; read from BCM by default
      type: nodes
      unlisted: true
      default: []
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "5.1 Read how BCM runs etcd"
      import_tasks: procedures/site.yml

    - name: "7.2 Is every member a healthy voter, with the same data?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        learners: 0
        equal_hashes: true
        stable_for: "{{ stable_for }}"
        timeout: "{{ stable_for + 10 }}"
      register: seen

    - name: "6.5 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "6.5 Does BCM run etcd on the members, and is {{ site.learners_overlay }} empty?"
      assert:
        that:
          - site.nodes | sort == seen.member_names | sort
          - overlay_state.overlays[1].nodes | default([]) | length == 0
        fail_msg: >-
          members are {{ seen.member_names | sort | join(', ') }}; BCM runs etcd on
          {{ site.nodes | sort | join(', ') }}; in {{ site.learners_overlay }}
          {{ overlay_state.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}

    - name: "6.3 Check the API servers of Kubernetes"
      import_tasks: procedures/check-api-servers.yml
