# Tells the API servers of Kubernetes who the members are now, one after the other. BCM 9 does this itself. The schedule
# of snapshots is told too.
- name: Update the API servers
  vars: { voter_nodes: "{{ restore.voters | default([]) if current is skipped else current.voter_nodes }}" }
  block:
    - name: Read the voters
      etcd_status:
      register: current
      when: restore is not defined
    # By itself, the schedule learns of new members only from one that it knows already. A failure here does not stop
    # the run.
    - name: Update the schedule of snapshots
      block:
        - name: Look for a schedule of snapshots
          etcd_schedule: { hosts: ["{{ inventory_hostname }}"] }
          register: scheduled
        - name: Write the schedule's list of members
          vars: { addresses: "{{ voter_nodes | sort | map('extract', hostvars, 'quorate_address') | list }}" }
          copy:
            dest: "{{ scheduled.backup_dir }}/etcd-{{ scheduled.etcd_cluster }}.nodes"
            content: "{{ addresses | join('\n') }}\n"
          when: scheduled.hosts != [] and addresses | sort != scheduled.addresses | sort
          timeout: 30
      rescue:
        - name: Report that the schedule was not updated
          debug:
            msg: >-
              scheduled snapshots may fail, because their list of members was not updated:
              {{ ansible_failed_result.msg }}. To update it
            next: { playbook: schedule-snapshots }
    - name: Update the API servers' list of members
      api_server_members:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: >-
          {{ site.client_urls | dict2items | selectattr('key', 'in', voter_nodes) | list | items2dict }}
        manifests: "{{ api_manifests }}"
      register: told
    - name: Report API servers that must be updated later
      debug:
        msg: >-
          no answer from {{ told.unreachable | join(', ') }}. If Kubernetes API servers run there, update their list of
          members as soon as the hosts are back
        next: { playbook: update-api-servers }
      when: told.unreachable != []
