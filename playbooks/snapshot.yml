# Takes and verifies a snapshot of each healthy voter, all at the same time, on storage that is not tied to a node.
# Reports the voters that are left out because they are not healthy. Fails without quorum, because a snapshot may then
# miss the last writes. If the data have two histories, each that serves is saved, unless you have given it up.
#
#   quorate run snapshot -e keep=7
#
# A snapshot must not fill the disk that etcd needs. On a member's disk and on any network file system, it fails unless
# the size of the database and 128 MiB stay free. It also fails if the shared storage is not mounted on a node.
# Under BCM, it refuses a `backup_dir` that a boot would delete, unless you add `--allow backup-not-kept`.
#
# docs/backups.md says which snapshots `keep` deletes.
- name: Take a snapshot of each healthy voter
  hosts: headnode
  expect_hosts: 1
  common_params: [keep, etcd_cluster, backup_dir]
  tasks:
    - name: Check the cluster
      block:
        - name: Check the cluster
          etcd_preconditions: { of: snapshot }
        - name: Check that no boot deletes the snapshots
          etcd_backup_place: { directory: "{{ backup_dir }}", required: "{{ 'backup-not-kept' not in allowed_risks }}" }

    - name: Take the snapshots
      block:
        # Section 4 of the vendor's article, which does not verify the files.
        - name: Take and verify a snapshot of each healthy voter
          etcd_snapshots: { directory: "{{ backup_dir }}", keep: "{{ keep }}", partial: true }
          register: saved
        - name: Report the voters that are not healthy
          debug: { msg: "no snapshot of {{ saved.left_out | join(', ') }}: not healthy" }
          when: saved.left_out != []
        - name: Report that the data have two histories
          debug: { msg: "the data have two histories. To see them", next: status }
          when: saved.is_split
        - name: Check that every snapshot was written
          assert:
            that: saved.failures == []
            fail_msg: >-
              {{ saved.snapshots | length }} of {{ (saved.snapshots + saved.failures) | length }} snapshots were
              written: {{ (saved.failures | map(attribute='message') + saved.failures | map(attribute='hint')) | select
              | unique | join('; ') }}
            again_with: ""
          when: not check_mode
