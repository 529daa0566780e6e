# Stops a member and copies its data to shared storage. etcd stays stopped and the node stays a member, so that you can
# work on the node; restore-member then puts the data back. To back up a cluster without stopping a member, take a
# snapshot: quorate run snapshot.
#
#   quorate run backup-member -e node=node003
#
# The run fails before it stops the member if the storage of `copies_dir` is not mounted, is too small, or has
# `root_squash`. If BCM restarts the other voters after the stop, the copy becomes stale, and the member has to be added
# anew.
- name: Stop a member and back it up with rsync
  hosts: headnode
  expect_hosts: 1
  lowers_fault_tolerance: true
  params:
    node: { type: node, description: The node whose member to stop and copy }
  common_params:
    [overlay, etcd_cluster, spool, config_dir, backup_dir, keep, copies_dir, stable_for, start_timeout, stop_timeout]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that {{ node }} can be stopped
          etcd_preconditions:
            of: backup-member
            node: "{{ node }}"
            copies_dir: "{{ copies_dir }}"
            backup_dir: "{{ backup_dir }}"
            site: "{{ site }}"
        - import_tasks: steps/check-health.yml
          when: node in site.configured_nodes

    - import_tasks: steps/backup-member.yml

    - name: Show how to restore {{ node }}
      debug:
        msg: >-
          etcd stays stopped on {{ node }}, so the cluster tolerates one failure fewer. When your work on the node is
          done
        next:
          playbook: restore-member
          inputs:
            node: "{{ node }}"
            copies_dir: "{{ '' if copies_dir == '/cm/shared/etcd-backups' else copies_dir }}"
          allow: [voters-down]
