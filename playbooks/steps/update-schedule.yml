# Tells the schedule of snapshots on the head nodes that the members are now on `member_nodes`. By itself, its script learns that only from
# a member that it knows already. A failure here is reported, and does not stop the run.
- name: Update the schedule of snapshots
  when: site.traits.has_head_node and not check_mode
  block:
    - name: Look for a schedule of snapshots
      etcd_schedule: { hosts: ["{{ inventory_hostname }}"] }
      register: scheduled
    - name: Write the schedule's list of members
      vars: { addresses: "{{ member_nodes | unique | map('extract', hostvars, 'address') | list }}" }
      copy: { dest: "{{ scheduled.backup_dir }}/etcd-{{ scheduled.etcd_cluster }}.nodes", content: "{{ addresses | join('\n') }}\n" }
      when: scheduled.hosts != [] and addresses | sort != scheduled.addresses | sort
      timeout: 30
  rescue:
    - name: Report that the schedule was not updated
      debug:
        msg: "scheduled snapshots may fail, because their list of members was not updated: {{ ansible_failed_result.msg }}. To update it"
        next: { playbook: schedule-snapshots }
