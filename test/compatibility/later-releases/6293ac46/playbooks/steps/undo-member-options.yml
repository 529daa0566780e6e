# Gives the member on `node` its old options again. `change` is the result of etcd_options_check for it.
- name: Read the size of the databases
  etcd_status: { without_quorum: tell }
  when: "'quota-backend-bytes' in change.previous"
  failed_when: false
  register: sized

# A platform that writes the settings compares them itself.
- name: Look for later changes of the options on {{ node }}
  etcd_settings: { known_values: ["{{ options }}", "{{ change.previous }}"] }
  delegate_to: "{{ node }}"
  when: not site.traits.writes_settings
  register: present

- name: Say which options stay
  debug: { msg: "--{{ item }} on {{ node }} stays, because it has been changed again since this run" }
  loop: "{{ present.unexpected | default([]) }}"

- vars:
    former: >-
      {{ change.previous | dict2items | rejectattr('key', 'in', present.unexpected | default([])) | list | items2dict }}
    # etcd takes a quota of 0 for its default of 2 GiB, and a negative one for no limit.
    old_quota: "{{ former.get('quota-backend-bytes', -1) | int or 2 * 1024 ** 3 }}"
    db_size: "{{ ([plan.db_size] + sized.members | default([]) | map(attribute='db_size') | list) | max }}"
    exceeds_old_quota: "{{ old_quota > 0 and db_size >= old_quota }}"
  block:
    - when: not exceeds_old_quota and former != {}
      block:
        - name: Move leadership away from {{ node }}
          etcd_move_leader: { away_from: "{{ node }}" }
          when: plan.voters > 1
          ignore_errors: true
          register: moved
        # With fewer than three voters, the restart of a healthy one needs a fresh snapshot.
        - name: Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}" }
          when: plan.voters < 3
          ignore_errors: true
          register: saved
        # The harm may prevent both, and the guard still judges the restart.
        - name: Report what could not be prepared
          debug: { msg: "going on, although leadership could not be moved or no snapshot could be taken" }
          when: moved is failed or saved is failed
        - include_tasks: platforms/{{ site.steps }}/set-options.yml
          vars: { options: "{{ former }}", undoes: true }
        - name: Wait until {{ node }} is healthy
          wait_for_member:
            name: "{{ node }}"
            stable_for: "{{ stable_for }}"
            timeout: "{{ settle_timeout }}"
            tolerate_for: 60
          when: node not in plan.unhealthy_nodes and started | default({}) is reachable
        # An API server that stays down must not keep the other members from getting their old options.
        - name: Wait until the API server on {{ node }} is ready
          api_server_status: { hosts: ["{{ node }}"], timeout: "{{ settle_timeout }}" }
          when: plan.local_api_servers and plan.alarms == [] and node not in plan.unhealthy_nodes
    - when: exceeds_old_quota
      block:
        - name: Warn that the new options stay
          debug:
            msg: >-
              the new options stay, because the database exceeds the old quota, with which etcd would refuse all writes.
              Repair the cause of the failure and resume the run, or run set-options with other values
        - meta: clear_undo
