# Starts the new member on `node`, or makes sure that one which was started by hand comes back after a reboot.
- when: "'join' in steps"
  block:
    - name: Set up and start etcd on {{ node }}
      etcd_unit: { joins: true, started: true }
      delegate_to: "{{ node }}"
    - name: Wait until etcd runs on {{ node }}
      systemd_check:
        unit: etcd
        tolerate_for: 0
        timeout: "{{ start_timeout }}"
        data_dir: "{{ site.data_dirs[node] }}"
        db_size: "{{ plan.db_size }}"
      delegate_to: "{{ node }}"

- name: Enable etcd on {{ node }} at boot
  systemd_service: { name: etcd, enabled: true }
  delegate_to: "{{ node }}"
  when: "'join' not in steps"
