# Renews the certificates of etcdctl and of the API servers that are due, and registers their state as `clients`.
- name: Renew the certificates of clients
  block:
    # The members' certificates must be renewed even if the platform does not answer.
    - name: Find the API servers
      etcd_site:
      register: site
      failed_when: false
    - name: Check the certificates of etcdctl and of the API servers
      etcd_client_certificates:
        days: "{{ days }}"
        # The administrator's certificate lies beside the authority, and tends to end together with those of the
        # members.
        hosts: "{{ node + [inventory_hostname, 'localhost'] if node != [] else [] }}"
        api_hosts: "{{ site.api_hosts | default([]) }}"
      check_mode: true
      changed_when: false
      register: clients
    - name: Warn of certificates that cannot be renewed
      debug:
        msg: >-
          {{ item }}, is not renewed, because quorate lacks its key or that of the authority, or cannot copy it.
          Have a new one issued
      loop: "{{ clients.left }}"
    - include_tasks: renew-client-certificates.yml
      loop: "{{ clients.due }}"
      loop_control: { loop_var: client, label: "{{ client.host }}" }
