# Installs a schedule of snapshots and starts its timer, or with `is_trial` only tries it. `schedule` has the inputs of
# schedule-snapshots. A head node gets the `member_addresses`; on the host of a member, that list is empty. Registers
# `installed`.
- include_tasks: install-offsite.yml
  when: schedule.options.remote != ''
- name: "{{ 'Try' if is_trial else 'Write' }} the schedule of snapshots"
  etcd_schedule_install:
    schedule:
      every: "{{ schedule.every }}"
      keep: "{{ schedule.keep }}"
      backup_dir: "{{ schedule.backup_dir }}"
      command: "{{ schedule.command }}"
      options: "{{ schedule.options }}"
    member_addresses: "{{ member_addresses }}"
    script: etcd-snapshot
    offsite_script: etcd-offsite.sh
    rclone_config: "{{ schedule_rclone_config | default('') }}"
    trial: "{{ is_trial }}"
  register: installed
- when: not is_trial
  vars:
    unit: etcd-snapshot-{{ schedule.etcd_cluster }}
  block:
    - name: Have systemd read the service
      systemd_service: { name: "{{ unit }}.service", daemon_reload: true }
    - name: Start the timer
      systemd_service: { name: "{{ unit }}.timer", daemon_reload: true, enabled: true, state: started }
