# A step of finish-restore.yml.
# Old members must never run with their old data again. For nodes that do not answer now, run this playbook again later.
- name: Move old data aside
  vars: { answering: "{{ fenced.results | select('reachable') | map(attribute='item') | list }}" }
  block:
    - name: Find out whether {{ item }} answers
      ping:
      delegate_to: "{{ item }}"
      loop: "{{ restore.record.fenced }}"
      loop_control: { parallel: true }
      ignore_unreachable: true
      register: fenced
    - import_tasks: save-old-data.yml
      vars: { holders: "{{ answering }}" }
      when: not is_foreseen
    # The guard permits this only when the new cluster serves, which a dry run knows only if it has planned the restore.
    - include_tasks: remove-member.yml
      vars: { steps: [set-data-aside], keep: 0, restored_from: "{{ snapshot }}" }
      loop: "{{ answering }}"
      loop_control: { loop_var: node }
      when: restore.restores or not is_foreseen
    - name: Announce that old data are moved aside
      debug:
        msg: once the new cluster serves, the old data of {{ answering | join(', ') }} are moved aside on their disks
        in_plan: true
      when: is_foreseen and not restore.restores and answering != []
