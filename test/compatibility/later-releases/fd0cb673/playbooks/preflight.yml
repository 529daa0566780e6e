# Sections 1 and 2: can this cluster be changed safely? Looks at etcd, its nodes and BCM, and changes nothing. Each failed check says what to
# do. Run it again until all checks pass.
#
#   quorate run preflight
- name: Check whether an etcd cluster can be changed safely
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
    spool:
      description: etcd's data directory on the nodes; read from BCM by default
      type: string
      default: ""
    config_dir:
      description: The directory of etcd's certificates on the nodes, if it is not BCM's default
      type: string
      default: ""
    min_free_mb:
      description: Megabytes that must be free on the disk of etcd's data, for a snapshot and a second copy
      type: integer
      minimum: 0
      default: 512
    max_skew:
      description: Seconds by which the clocks of the members may differ
      type: integer
      minimum: 1
      default: 5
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

    - name: "1. 2. Is every voter healthy, and is this version of etcd safe to change?"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: 2
        timeout: 10
        equal_hashes: true
      register: seen

    - name: "2. Show how many failures the cluster tolerates"
      debug:
        msg: >-
          {{ seen.voters }} voters, quorum {{ seen.quorum }}, tolerates {{ seen.fault_tolerance }} failures; {{ seen.learners }} learners;
          etcd {{ seen.versions | join(', ') }}; leader {{ seen.leader }}

    - name: "2. Warn about an even number of voters"
      debug:
        msg: "{{ seen.voters }} voters tolerate no more failures than {{ seen.voters - 1 }}: quorate run extend-to-three, or remove-member"
      when: seen.voters is even

    - name: "1. Warn about known defects of these etcd versions"
      debug:
        msg: "{{ warning }}"
      loop: "{{ seen.warnings }}"
      loop_control: { loop_var: warning }

    - name: "6. Is the cluster free of leftover learners?"
      assert:
        that:
          - seen.learners == 0
          - not seen.unstarted
        fail_msg: "the cluster has a learner. Complete its addition with add-member, or cancel it with cancel-add"

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.learners_overlay }}"
      register: overlay_state

    - name: "6.5 Does BCM run etcd on exactly the members?"
      assert:
        that:
          - site.nodes | sort == seen.member_names | sort
          - overlay_state.overlays[1].nodes | default([]) | length == 0
        fail_msg: >-
          members are {{ seen.member_names | sort | join(', ') }}; BCM runs etcd on
          {{ site.nodes | sort | join(', ') }}; in {{ site.learners_overlay }}
          {{ overlay_state.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}

    - name: "1. Does every member's node answer, and does etcd run there?"
      systemd_check:
        unit: etcd
        state: active
        timeout: 0
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }

    - name: "6.3 Does etcd run with the options of its role?"
      include_tasks: procedures/check-options.yml
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }

    - name: "1. Do the certificates exist?"
      command:
        argv: [ls, -A, --, "{{ site.certificate_dir }}"]
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }
      changed_when: false
      register: certificates
      failed_when: "'.pem' not in certificates.stdout"

    - name: "1. Is there enough disk space?"
      command:
        argv: [df, --output=avail, --block-size=1M, "{{ site.data_dir }}"]
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }
      changed_when: false
      register: room
      failed_when: (room.stdout_lines | last | trim | int) < min_free_mb

    - name: "1. Read the clocks"
      command:
        argv: [date, "+%s"]
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }
      changed_when: false
      register: clocks

    - name: "1. Do the clocks agree?"
      assert:
        that: clocks.results | map(attribute='stdout') | map('int') | max - clocks.results | map(attribute='stdout') | map('int') | min <= max_skew
        fail_msg: "the clocks of the members differ by more than {{ max_skew }} s: synchronize them with NTP"

    - name: "6.3 Check the API servers of Kubernetes"
      include_tasks: procedures/check-api-servers.yml
