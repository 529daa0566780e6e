# Applies `options` to the members on `nodes`, in order. On failure, all members keep their old options.
# `may_restart_all` lets a platform restart them all at once if it has no other way.
- name: Check the options
  block:
    - name: Try the options on {{ item }}
      etcd_options_check:
        options: "{{ options }}"
        role_options: "{{ site.options if site.traits.writes_settings else omit }}"
        db_size: "{{ plan.db_size }}"
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
      register: checked
    - name: Warn that the options were not tried
      debug:
        msg: >-
          etcd cannot be run by itself on {{ item.item }}, so only its restart will show whether it accepts the options
      loop: "{{ checked.results | rejectattr('tried') | list }}"
      loop_control: { label: "{{ item.item }}" }
    - include_tasks: platforms/{{ site.steps }}/check-options.yml
      when: site.traits.writes_settings

- name: Take a snapshot
  etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
  when: checked.results | selectattr('differs') | list != []

- include_tasks: set-member-options.yml
  loop: "{{ checked.results | selectattr('differs') | list }}"
  loop_control: { loop_var: change, label: "{{ change.item }}" }

- include_tasks: platforms/{{ site.steps }}/finish-options.yml
  when: site.traits.writes_settings
