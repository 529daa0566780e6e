# Starts etcd on `nodes`, which are set up to run it, without waiting for it. With `repairs`, a masked unit is unmasked,
# and a disabled one is enabled unless the platform `starts_at_boot` itself. On those of the nodes that are in
# `hanging`, an etcd that already runs is restarted.
- name: Start etcd
  systemd_service:
    name: etcd
    state: started
    masked: "{{ false if repairs | default(false) else omit }}"
    enabled: "{{ true if repairs | default(false) and not starts_at_boot | default(false) else omit }}"
    no_block: true
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  register: started

- name: Restart etcd if it does not answer
  systemd_service: { name: etcd, state: restarted, no_block: true }
  delegate_to: "{{ item.item }}"
  loop: "{{ started.results if hanging is defined else [] }}"
  loop_control: { label: "{{ item.item }}" }
  when: item is not changed and item.status.ActiveState == 'active' and item.item in hanging | default([])
