- name: restart
  set_fact: { ran: "{{ ran + [verb ~ ' ' ~ unit] }}" }
