# Writes the files with which the `script` of a `schedule` sends copies off the site.
- name: Write the script that sends a copy
  copy: { src: etcd-offsite.sh, dest: "{{ script }}.offsite", mode: "0644" }
- name: Read the configuration of rclone
  slurp: { src: "{{ script }}.rclone.conf" }
  delegate_to: "{{ schedule.rclone_config_on }}"
  register: present_config
  no_log: true
  when: rclone_config | default('') == '' and schedule.rclone_config_on != ''
- name: Write the configuration of rclone
  copy:
    dest: "{{ script }}.rclone.conf"
    content: >-
      {{ lookup('file', rclone_config | default('')) ~ '

      ' if present_config is skipped else present_config.content | b64decode }}
    mode: "0600"
  no_log: true
  when: rclone_config | default('') != '' or schedule.rclone_config_on != ''
