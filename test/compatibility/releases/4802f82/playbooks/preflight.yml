# Sections 1 and 2: may this cluster be changed? Looks at etcd, its nodes and BCM, and changes nothing. Each check that fails says what
# to do; run it again until all hold.
#
#   quorate run preflight
- name: See whether an etcd cluster may be changed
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
    spool:
      description: etcd's data directory on the nodes
      type: string
      default: /var/lib/etcd
    config_dir:
      description: Where BCM puts etcd's certificates on the nodes
      type: string
      default: /cm/local/apps/etcd/var/etc
    min_free_mb:
      description: How many megabytes must be free where etcd's data lies; a snapshot and a second copy need room
      type: integer
      minimum: 0
      default: 512
    max_skew:
      description: How many seconds the clocks of the members may differ
      type: integer
      minimum: 1
      default: 5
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
    - name: "1. 2. Every voter is healthy, and this version of etcd may be changed"
      etcd_health:
        environment_module: "{{ environment_module }}"
        min_version: 3.4.4
        stable_for: 2
        timeout: 10
        equal_hashes: true
      register: seen

    - name: "2. What the cluster tolerates"
      debug:
        msg: >-
          {{ seen.voters }} voters, quorum {{ seen.quorum }}, {{ seen.fault_tolerance }} may fail; {{ seen.learners }} learners;
          etcd {{ seen.versions | join(', ') }}; {{ seen.leader }} leads

    - name: "2. An even number of voters"
      debug:
        msg: "{{ seen.voters }} voters tolerate no more failures than {{ seen.voters - 1 }}: quorate run extend-to-three, or remove-member"
      when: seen.voters is even

    - name: "1. Known faults of these versions"
      debug:
        msg: "{{ warning }}"
      loop: "{{ seen.warnings }}"
      loop_control: { loop_var: warning }

    - name: "6. No learner was left half-way"
      assert:
        that:
          - seen.learners == 0
          - not seen.unstarted
        fail_msg: "a learner is there; add-member goes on with it, cancel-add gives it up"

    - name: "6.3 Look at the overlays"
      cmsh_overlay:
        overlays:
          - name: "{{ overlay }}"
          - name: "{{ learners_overlay }}"
      register: standing

    - name: "6.5 Every member stands in {{ overlay }}, and no other node"
      assert:
        that:
          - standing.overlays[0].exists
          - seen.member_names | difference(standing.overlays[0].nodes) | length == 0
          - standing.overlays[0].nodes | difference(seen.member_names) | length == 0
          - standing.overlays[1].nodes | default([]) | length == 0
        fail_msg: >-
          members are {{ seen.member_names | sort | join(', ') }}; in {{ overlay }} stand
          {{ standing.overlays[0].nodes | sort | join(', ') }}, in {{ learners_overlay }}
          {{ standing.overlays[1].nodes | default([]) | join(', ') | default('none', true) }}

    - name: "1. Every member's node answers, and its etcd runs"
      systemd_check:
        unit: etcd
        state: active
        timeout: 0
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }

    - name: "1. The certificates are there"
      command:
        argv: [ls, -A, --, "{{ config_dir }}"]
      delegate_to: "{{ member }}"
      loop: "{{ seen.member_names }}"
      loop_control: { loop_var: member }
      changed_when: false
      register: certificates
      failed_when: "'.pem' not in certificates.stdout"

    - name: "1. There is room on the disk"
      command:
        argv: [df, --output=avail, --block-size=1M, "{{ spool }}"]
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

    - name: "1. The clocks agree"
      assert:
        that: clocks.results | map(attribute='stdout') | map('int') | max - clocks.results | map(attribute='stdout') | map('int') | min <= max_skew
        fail_msg: "the clocks of the members differ by more than {{ max_skew }} s: set them by NTP"

    - name: "6.3 Look at the API server"
      include_tasks: procedures/check-api-server.yml
