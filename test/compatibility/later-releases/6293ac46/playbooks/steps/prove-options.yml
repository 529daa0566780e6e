# Fails unless the process of etcd on `node` has the options. `change` is the result of etcd_options_check for it.
- name: Read the options of etcd on {{ node }}
  etcd_settings: { options: "{{ change.present + change.absent }}" }
  delegate_to: "{{ node }}"
  register: in_effect

- name: Check that the options are in effect on {{ node }}
  assert:
    that: in_effect.running and in_effect.missing == change.absent
    fail_msg: >-
      etcd on {{ node }} does not run with the new options, because something else decides about
      {{ in_effect.missing | symmetric_difference(change.absent) | join(' ') }}
  when: not check_mode
