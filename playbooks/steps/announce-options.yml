# Shows at the next step of the plan how the `old_options` become the `new_options`.
- name: Announce the new value of {{ item.key }}
  vars:
    old: "{{ old_options[item.key] | default('not set', true) }}"
    new: "{{ 'not set' if item.value is none else item.value }}"
  debug: { msg: "--{{ item.key }}: {{ old }} → {{ new }}", in_plan: true, at_step: true }
  loop: "{{ new_options | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  when: old | string != new | string
