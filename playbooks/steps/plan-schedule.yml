# Registers `wanted`: the inputs of the schedule, completed by those that it has already. Asks before they would delete snapshots.
- name: Plan the schedule
  block:
    - name: Read the present schedule
      etcd_schedule_plan: { hosts: "{{ answering }}", every: "{{ every }}", keep: "{{ keep }}", backup_dir: "{{ backup_dir }}" }
      register: wanted
    - name: Show the space that the snapshots will need
      debug: { msg: "{{ wanted.summary }}" }
      when: every != 'never'
    - name: Count the snapshots on {{ item }}
      command: { argv: "{{ find_all }}" }
      delegate_to: "{{ item }}"
      loop: "{{ takers if wanted.keeps_fewer else [] }}"
      check_mode: false
      changed_when: false
      failed_when: false
      register: present
    - name: Ask before snapshots are deleted
      vars: { most: "{{ ([0] + present.results | map(attribute='stdout_lines') | map('length') | list) | max }}" }
      pause:
        prompt: "{{ wanted.backup_dir }} has {{ most }} scheduled snapshots. Delete all but the newest {{ wanted.keep }}?"
        confirm: true
      when: most > wanted.keep
