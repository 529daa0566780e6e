# Sets `shared_options`, which BCM keeps for the whole cluster in cmsh's mode etcd. They cannot reach the members one at
# a time.
- name: Try the options on {{ item }}
  etcd_options_check: { options: "{{ options }}", db_size: "{{ plan.db_size }}" }
  delegate_to: "{{ item }}"
  loop: "{{ plan.leader_last }}"

- name: Compare the options with those of the cluster
  cmsh_etcd_cluster: { options: "{{ shared_options }}" }
  check_mode: true
  register: compared

- name: Check that all members may restart at once
  assert:
    that: compared is not changed or plan.voters == 1 or 'restart-all' in allowed_risks
    fail_msg: >-
      BCM keeps {{ shared_options.keys() | join(' and ') }} for the whole cluster, so it would restart all members at
      once, and etcd would be down for some seconds. Accept that, or leave these options out
    again_with: --allow restart-all

- name: Take a snapshot before BCM restarts the members
  etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
  when: compared is changed

- name: Set the options of the cluster
  block:
    - import_tasks: ../../steps/announce-options.yml
      vars: { old_options: "{{ site.cluster_options }}", new_options: "{{ shared_options }}" }
      when: compared is changed
    - import_tasks: commit-cluster-options.yml
      vars: { wanted: "{{ shared_options }}" }
  undo:
    - name: Look for later changes of the options of the cluster
      cmsh_etcd_cluster: { options: "{{ {item.key: item.value} }}" }
      check_mode: true
      loop: "{{ shared_options | dict2items }}"
      loop_control: { label: "{{ item.key }}" }
      register: present
    - vars: { as_set: "{{ present.results | rejectattr('changed') | map(attribute='item.key') | list }}" }
      when: as_set != []
      block:
        - name: Take a snapshot before BCM restarts the members again
          etcd_snapshot: { directory: "{{ backup_dir }}", reuse: true }
          ignore_errors: true
        - import_tasks: commit-cluster-options.yml
          vars:
            wanted: "{{ site.cluster_options | dict2items | selectattr('key', 'in', as_set) | list | items2dict }}"
