# Sets `schedule_rclone_config`, with which a `schedule` sends copies off the site, unless it uses root's own.
- name: Read the configuration of rclone
  slurp: { src: "/usr/local/sbin/etcd-snapshot-{{ schedule.etcd_cluster }}.rclone.conf" }
  delegate_to: "{{ schedule.rclone_config_on }}"
  register: present_config
  no_log: true
  when: rclone_config | default('') == '' and schedule.rclone_config_on != ''
- when: rclone_config | default('') != '' or schedule.rclone_config_on != ''
  block:
    - name: Leave out the remotes that the copies do not need
      rclone_remote:
        configuration: >-
          {{ lookup('file', rclone_config | default(''), rstrip=false) if present_config is skipped
          else present_config.content | b64decode }}
        remote: "{{ schedule.options.remote }}"
      register: needed_config
      no_log: true
    - name: Check that the configuration has the remote
      assert:
        that: needed_config.problem == ''
        fail_msg: >-
          {{ rclone_config | default('') }} {{ needed_config.problem }}. Give rclone_config a file that has the remote
          of {{ schedule.options.remote }} without encryption
      when: rclone_config | default('') != ''
    - name: Choose the configuration of rclone
      set_fact: { schedule_rclone_config: "{{ needed_config.configuration }}" }
      no_log: true
