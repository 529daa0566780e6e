- name: base is done once
  debug: { msg: "{{ base_word }}, {{ in_vars }}" }
