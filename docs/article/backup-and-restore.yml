# Section 7 of the vendor's article, in one file to read and to copy: stops a member under BCM and copies its data, and
# later puts them back. BCM restarts the other voters while this one is still down, so the second step needs an --allow.
# The article also copies the certificates. They stay out of shared storage here, because root on every node can read it.
#
#   quorate run docs/article/backup-and-restore.yml -e node=node003 -e step=backup
#   quorate run docs/article/backup-and-restore.yml -e node=node003 -e step=restore --allow voters-down
- name: Back up or restore a member with rsync
  hosts: headnode
  lowers_fault_tolerance: true
  params:
    node: { type: node, description: The node of the member }
    step: { type: string, enum: [backup, restore], description: Whether to stop and copy the member or to bring it back }
  common_params: [backup_dir, copies_dir, stable_for]
  vars:
    spool: "{{ site.data_dirs[node] }}"
    copy: "{{ copies_dir }}/{{ node }}/etcd"
  tasks:
    - name: 7. Read how the cluster is set up
      etcd_site:
      register: site
    - name: Check that {{ node }} is a voter that can be stopped or restored
      etcd_preconditions: { of: "{{ step }}-member", node: "{{ node }}", site: "{{ site }}" }
      register: plan

    - when: step == 'backup'
      block:
        - when: node in site.configured_nodes
          block:
            - name: 1. Check that all voters are healthy, with etcd 3.4.4 or newer
              etcd_health: { min_version: 3.4.4, stable_for: "{{ stable_for }}" }
            # This comes before the stop, because storage with root_squash cannot take the copy.
            - name: 7.1 Create the directory for the copy
              directory: { path: "{{ copies_dir }}/{{ node }}", mode: "0700", owner: root }
              delegate_to: "{{ node }}"
            # The copy can be used only as long as the leader does not change.
            - name: Move leadership away from {{ node }}
              etcd_move_leader: { away_from: "{{ node }}" }
            - name: 4. Take a snapshot
              etcd_snapshot: { directory: "{{ backup_dir }}" }
            - name: 7.1 Take {{ node }} out of the overlay
              cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}", nodes_absent: ["{{ node }}"] }] }
        - name: 7.1 Wait until etcd has stopped on {{ node }}
          systemd_check: { unit: etcd, state: inactive, timeout: 120 }
          delegate_to: "{{ node }}"
        - name: 7.1 Copy the data of {{ node }}
          rsync_dir: { src: "{{ spool }}", dest: "{{ copy }}", wal_dir: "{{ site.wal_dirs[node] }}", marker: write }
          delegate_to: "{{ node }}"
          register: copied
        - name: Check that the copy belongs to {{ node }}
          assert: { that: "copied.member_id == plan.member_ids[node]", fail_msg: "the copy has the data of another member" }
        - name: Check that the other voters have a quorum
          etcd_postconditions: { site: "{{ site }}" }

    - when: step == 'restore'
      block:
        - when: node not in site.configured_nodes
          block:
            - name: Check that etcd is stopped on {{ node }}
              systemd_check: { unit: etcd, state: inactive, timeout: 0 }
              delegate_to: "{{ node }}"
            # A stale copy would undo acknowledged writes, so the marker of the backup is checked.
            - name: 7.2 Copy the data of {{ node }} back
              rsync_dir: { src: "{{ copy }}", dest: "{{ spool }}", wal_dir: "{{ site.wal_dirs[node] }}", marker: check }
              delegate_to: "{{ node }}"
            - name: 4. Take a snapshot
              etcd_snapshot: { directory: "{{ backup_dir }}" }
            - name: 7.2 Put {{ node }} into the overlay
              cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}", nodes_present: ["{{ node }}"] }] }
              allow: [voters-down]
        - name: 7.2 Wait until etcd runs steadily on {{ node }}
          systemd_check: { unit: etcd, stable_for: "{{ stable_for }}", timeout: 300 }
          delegate_to: "{{ node }}"
        - name: 7.2 Wait until all voters are healthy and hold the same data
          etcd_health: { voters: "{{ plan.voters }}", equal_hashes: true, stable_for: "{{ stable_for }}", timeout: 300 }
        - name: Check that {{ node }} is a regular voter
          etcd_postconditions: { voters: ["{{ node }}"], site: "{{ site }}" }
