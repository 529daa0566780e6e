# Registers `wanted`: the inputs of the schedule, completed by those that it has already. Asks before they would delete
# snapshots.
- name: Plan the schedule
  vars:
    daily: >-
      {{ '' if wanted.options.keep_days == '0' else ' and the last of each of ' ~ wanted.options.keep_days ~ ' days' }}
  block:
    - name: Read the present schedule
      etcd_schedule_plan:
        hosts: "{{ answering }}"
        every: "{{ every }}"
        keep: "{{ keep }}"
        backup_dir: "{{ backup_dir }}"
        options:
          keep_days: "{{ keep_days }}"
          remote: "{{ remote }}"
          recipient: "{{ recipient }}"
          remote_keep: "{{ remote_keep }}"
          kubernetes_files: "{{ kubernetes_files }}"
      register: wanted
    - name: Check that no boot deletes the snapshots
      etcd_backup_place:
        directory: "{{ wanted.backup_dir }}"
        required: "{{ 'backup-not-kept' not in allowed_risks }}"
      when: every != 'never' and plan.has_head_node and takers != []
    - name: Look for age and rclone on {{ item[0] }}
      command: { argv: ["{{ item[1] }}", --version] }
      delegate_to: "{{ item[0] }}"
      loop: "{{ keepers | product(['age', 'rclone']) | list if wanted.options.remote != '' else [] }}"
      check_mode: false
      changed_when: false
      failed_when: false
      register: programs
    - name: Check that the hosts can send copies
      vars:
        lacking: >-
          {{ programs.results | rejectattr('rc', 'eq', 0) | map(attribute='item') | map('first') | unique | list }}
      assert:
        that: lacking == []
        fail_msg: the copies need age and rclone on {{ lacking | join(', ') }}
        purpose: Install both there, for example with
        next: { shell: apt-get install age rclone }
    - name: Check that the hosts can share the login of the remote
      vars:
        configuration: "{{ lookup('file', rclone_config) }}"
        section: >-
          {{ configuration.split('[' ~ wanted.options.remote.split(':')[0] ~ ']')[1:] | map('split', '

          [') | map('first') | join }}
        has_token_of_box: "{{ section is search('type *= *box') and 'box_config_file' not in section }}"
      assert:
        that: not has_token_of_box
        fail_msg: >-
          a token of Box works only once, so {{ keepers | join(', ') }} cannot share it. Leave out rclone_config, and
          set the remote up for root on each of these hosts
      when: rclone_config != '' and wanted.options.remote != '' and keepers | length > 1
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
        prompt: >-
          {{ wanted.backup_dir }} has {{ most }} scheduled snapshots. Delete all but the newest
          {{ wanted.keep }}{{ daily }}?
        confirm: true
      when: most > wanted.keep
    - name: Ask before copies are deleted
      pause:
        prompt: >-
          Delete this cluster's copies in {{ wanted.options.remote }}, now and later, except the newest
          {{ wanted.options.remote_keep }}{{ daily }}?
        confirm: true
      when: wanted.keeps_fewer_copies and takers != []
