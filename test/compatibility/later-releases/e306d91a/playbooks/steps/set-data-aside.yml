# Section 6.1 of the vendor's article. It deletes the old data of `node`, which may be the only copy of something.
- name: Check that etcd is stopped on {{ node }}
  wait_for_etcd: { state: inactive, timeout: 0 }
  delegate_to: "{{ node }}"

- import_tasks: save-old-data.yml
  vars: { holders: ["{{ node }}"], kept_by: { cluster_id: "{{ cluster_id }}" } }

- name: Move old data on {{ node }} aside
  directory: { path: "{{ site.data_dirs[node] }}", state: empty, keep: "{{ keep }}", mode: "0700", unless_active: etcd }
  delegate_to: "{{ node }}"

- include_tasks: move-wal-aside.yml
