# Takes a snapshot of a cluster that was just restored on the nodes `via`. The cluster serves by now, so storage that is
# not mounted does not fail the restore.
- name: Take a first snapshot of the new cluster
  etcd_snapshot: { directory: "{{ backup_dir }}", via: "{{ via }}" }
  register: first_snapshot
  failed_when: first_snapshot is failed and first_snapshot.unmounted | default('') == ''
- name: Report that the new cluster has no snapshot
  debug:
    msg: >-
      the new cluster has no snapshot yet, because {{ first_snapshot.unmounted }} is not mounted on its nodes. Mount it,
      and then take one
    next: { playbook: snapshot }
  when: first_snapshot.unmounted | default('') != ''
