# The node may answer ssh while its installer still runs.
- name: Wait until BCM reports {{ item }} as up
  cmsh_device: { node: "{{ item }}", status: up, timeout: "{{ boot_timeout }}" }
