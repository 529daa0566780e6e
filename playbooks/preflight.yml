# Checks whether this cluster can be changed safely. Looks at etcd, its nodes and its platform, and changes nothing.
# Each failed check says what to do. Run it again until all checks pass.
#
#   quorate run preflight
- name: Check whether an etcd cluster can be changed safely
  hosts: headnode
  expect_hosts: 1
  params:
    min_free_mb:
      description: Megabytes that must be free on the disk of etcd's data, for a snapshot and a second copy
      type: integer
      minimum: 0
      default: 512
    max_skew:
      type: integer
      minimum: 1
      default: 5
      description: Seconds by which the clocks of the members may differ
  common_params: [overlay, learners_overlay, etcd_cluster, spool, config_dir, api_hosts]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that all voters are healthy and hold the same data
          etcd_health: { stable_for: 2, timeout: 10, equal_hashes: true }
          register: seen
        - name: Show how many failures the cluster tolerates
          debug:
            msg: >-
              {{ seen.voters }} voters, quorum {{ seen.quorum }}, fault tolerance {{ seen.fault_tolerance }};
              {{ seen.learners }} learners; etcd {{ seen.versions | join(', ') }}; leader {{ seen.leader }}
        - name: Warn about an even number of voters
          debug:
            msg: >-
              {{ seen.voters }} voters tolerate no more failures than {{ seen.voters - 1 }}. To see which member to add
              or remove
            next: status
          when: seen.voters is even
        - name: Warn about known defects of this etcd
          debug: { msg: "{{ item }}" }
          loop: "{{ seen.warnings }}"
        - name: Check that nothing blocks an addition
          etcd_preconditions: { of: preflight, site: "{{ site }}" }
        - name: Check that etcd is set up on exactly the members
          etcd_postconditions: { settled: true, site: "{{ site }}" }

    - name: Check the nodes
      block:
        - include_tasks: steps/check-member-node.yml
          loop: "{{ seen.member_nodes }}"
          loop_control: { loop_var: node }
        - name: Read the clocks
          command: { argv: [date, "+%s"] }
          delegate_to: "{{ item }}"
          loop: "{{ seen.member_nodes }}"
          changed_when: false
          register: clocks
        - name: Check that the clocks agree
          assert:
            that: times | max - times | min <= max_skew
            fail_msg: "the clocks of the members differ by more than {{ max_skew }} s: synchronize them with NTP"
          vars:
            times: "{{ clocks.results | map(attribute='stdout') | map('int') | list }}"

    - import_tasks: steps/check-api-servers.yml
      vars: { must_be_updatable: true }
