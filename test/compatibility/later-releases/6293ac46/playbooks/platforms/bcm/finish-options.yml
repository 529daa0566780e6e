# All members run with `role_options`. These go into the role of the usual overlays, and the members leave the trial
# overlay in turn. The old options could then come back only by a restart of all members at once, so a failure is
# resumed instead.
- meta: clear_undo

- name: Keep the options in the role
  vars: { role_options: "{{ checked.results[0].role_options }}" }
  block:
    # A learner gets the leader's database, so it needs the same quota.
    - name: Set the options in the role of {{ item }}
      cmsh_overlay:
        overlays:
          - name: "{{ item }}"
            roles:
              - name: Etcd::Host
                options_present: "{{ role_options | difference(site.options) }}"
                options_absent: "{{ site.options | difference(role_options) }}"
      loop: "{{ [overlays.overlays[2], overlays.overlays[0]] | selectattr('exists') | map(attribute='name') | list }}"
    - name: Read the trial overlay
      cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}-new-options" }] }
      register: trial_now
    - name: Find the leader
      etcd_status:
      register: now
    - include_tasks: return-member.yml
      loop: >-
        {{ now.members | sort(attribute='node') | sort(attribute='leader') | map(attribute='node')
        | select('in', trial_now.overlays[0].nodes) | list }}
      loop_control: { loop_var: node }
