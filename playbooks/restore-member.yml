# Puts the data of a member back from the copy that backup-member made, and starts the member. A stale copy is refused,
# because it would undo acknowledged writes. In that case add the member again: quorate run replace-failed-member.
#
# BCM restarts all other voters at once when the node comes back into the overlay, while this member is still down.
# Nothing can be written during that time, and a voter that does not come back costs the quorum. Therefore it needs
# --allow voters-down:
#
#   quorate run restore-member -e node=node003 --allow voters-down
#
# A copy is stale if the member has run or the leader has changed since it was made. A copy that you made by hand lacks
# the marker that shows this, and is refused too. If there is no quorum and the cluster has at most two members,
# `quorate status` prints the commands that put such a copy back from /cm/shared/etcd-backups.
- name: Restore a member with rsync
  hosts: headnode
  expect_hosts: 1
  params:
    node: { type: node, description: The node whose member to restore and start }
  common_params: [overlay, etcd_cluster, spool, config_dir, backup_dir, keep, copies_dir, stable_for, start_timeout]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that {{ node }} is still a voter
          etcd_preconditions: { of: restore-member, node: "{{ node }}", site: "{{ site }}" }
          register: plan
        - name: Report that {{ node }} keeps its data
          debug:
            msg: "etcd is already set up to run on {{ node }}, so the copy is not put back; the member is only verified"
          when: node in site.configured_nodes

    - include_tasks: steps/restore-member.yml
      vars: { on_stale: fail, assumes_copy: false, plans_start: false }
      when: node not in site.configured_nodes

    - name: Verify
      block:
        - name: Wait until etcd runs steadily on {{ node }}
          wait_for_etcd: { stable_for: "{{ stable_for }}", timeout: "{{ start_timeout }}" }
          delegate_to: "{{ node }}"
          when: node in site.configured_nodes
        # Only comparing the data reveals a lost write: members can differ although their terms and indexes are equal.
        - name: Wait until all voters are healthy and hold the same data
          etcd_health:
            known_alarms: "{{ plan.alarms }}"
            voters: "{{ plan.voters }}"
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            timeout: "{{ start_timeout }}"
        - name: Check that {{ node }} is a regular voter
          etcd_postconditions: { voters: ["{{ node }}"], site: "{{ site }}" }
          register: after
        - name: Check that {{ node }} has kept its member ID
          assert:
            that: after.member_ids[node] == plan.member_ids[node]
            fail_msg: "{{ node }} is no longer the member {{ plan.member_ids[node] }}"
            next: status
        - name: Report alarms
          debug: { msg: "{{ plan.alarm_advice }}" }
          when: plan.alarms != []
