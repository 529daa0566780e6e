# Section 7.2, its last part: is every member accepted, healthy, and in step with the others? Changes nothing.
#
#   quorate run verify
- name: Confirm that the members of an etcd cluster are whole
  hosts: headnode
  expect_hosts: 1
  params:
    overlay:
      description: The configuration overlay whose nodes run etcd
      type: string
      default: kube-default-etcd
    learners_overlay:
      description: The configuration overlay that starts a node as a learner
      type: string
      default: "{{ overlay }}-learners"
    etcd_cluster:
      description: BCM's name of the etcd cluster, which is also the name of its environment module
      type: string
      default: kube-default
    stable_for:
      description: For how many seconds every voter must be healthy
      type: number
      minimum: 0
      default: 6
    api_unit:
      description: The systemd unit of the Kubernetes API server on this head node; looked at where there is one
      type: string
      pattern: "^[A-Za-z0-9@:._-]+$"
      default: kube-apiserver
    api_url:
      description: Where it is asked whether it is ready
      type: string
      default: https://127.0.0.1:6443
    api_ca:
      description: The authority of its certificate
      type: string
      default: /cm/local/apps/kubernetes/var/etc/kubeca-default.pem
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
  tasks:
    - name: "7.2 Every voter is healthy, there is no learner, and all hold the same data"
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
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "6.5 The nodes of {{ overlay }} are the members, and {{ learners_overlay }} is empty"
      assert:
        that:
          - standing.overlays[0].nodes | sort == seen.member_names | sort
          - standing.overlays[1].nodes | default([]) | length == 0
        fail_msg: >-
          members are {{ seen.member_names | sort | join(', ') }}; in {{ overlay }} stand
          {{ standing.overlays[0].nodes | sort | join(', ') }}, in {{ learners_overlay }}
          {{ standing.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}

    - name: "6.3 The API server"
      import_tasks: procedures/check-api-server.yml
