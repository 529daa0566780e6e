# Deletes old values of keys from the databases of an etcd cluster, up to a revision, or those older than some minutes.
# Current values are not affected. The files don't shrink: the freed space is reused, and defragment returns it to the
# file system.
#
#   quorate run compact -e minutes=10
- name: Compact the history of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    revision:
      type: integer
      minimum: 0
      default: 0
      description: The revision to compact to; 0 is the newest one when the run begins
    minutes:
      description: >-
        Keep the changes of the last minutes. etcd does not know when a revision was made, so the run waits that long
        first
      type: integer
      minimum: 0
      default: 0
  common_params: [etcd_cluster]
  tasks:
    - name: Check the cluster
      block:
        - name: Read the newest revision
          etcd_preconditions: { of: compact }
          register: plan
        - name: Check that etcd has reached the revision
          assert:
            that: revision <= plan.revision
            fail_msg: there is no revision {{ revision }} yet; the newest is {{ plan.revision }}

    - name: Compact the history
      block:
        - name: Wait, so that the latest changes are kept
          pause: { minutes: "{{ minutes }}" }
          when: minutes > 0
        - name: Compact the history of the keys
          etcd_compact: { revision: "{{ revision or plan.revision }}" }
        - name: Check that every member has compacted its history
          etcd_postconditions: { compacted: "{{ revision or plan.revision }}" }
        # The other members still delete their history in the background.
        - name: Measure the databases
          etcd_space:
          register: after
          until: >-
            check_mode or after.members | map(attribute='in_use') | max < 1.1 * after.members | map(attribute='in_use')
            | min + 1048576
          retries: 10
          delay: 1
          failed_when: false
        - name: Show what defragment would free
          debug:
            msg: >-
              {{ free_mib }} MiB of the databases are unused now. {{ 'To return them to the file system'
              if after.fragmented else 'That is too little to need a defragmentation' }}
            next: "{{ {'playbook': 'defragment'} if after.fragmented else omit }}"
          when: after is succeeded and not check_mode
          vars:
            free_mib: >-
              {{ ((after.members | sum(attribute='size') - after.members | sum(attribute='in_use')) / 1048576) | round
              | int }}
