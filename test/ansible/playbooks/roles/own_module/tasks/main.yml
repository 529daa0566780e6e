- name_role: { style: modern }
  register: reply
