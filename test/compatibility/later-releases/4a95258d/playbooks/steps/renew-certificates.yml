# Renews the wrong certificates among those on `nodes`, all at the same time, and starts these members. `found` are the results of
# etcd_certificate.
- name: Renew the certificate of {{ nodes | join(', ') }}
  vars:
    replaced: "{{ found.results | rejectattr('good') | selectattr('item', 'in', nodes) | list }}"
  block:
    # A leader whose certificate clients reject cannot be asked to.
    - name: Move leadership away from {{ nodes | first }}
      etcd_move_leader: { away_from: "{{ nodes | first }}" }
      when: replaced != [] and plan.has_quorum and plan.quorum_status.healthy > 1 and nodes[0] in plan.healthy_voter_nodes
    - include_tasks: platforms/{{ plan.platform }}/replace-certificates.yml
      when: replaced != []
    - name: Start etcd on {{ item }}
      systemd_service: { name: etcd, state: started, no_block: true }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
    - name: Read the certificate of {{ item }}
      etcd_certificate: { address: "{{ hostvars[item].address }}", days: 0 }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
      register: renewed
    - name: Check that the certificate is valid now
      assert:
        that: item.good
        fail_msg: >-
          the new certificate of {{ item.item }} {{ item.problem }}: {{ 'correct the URLs that its etcd advertises' if plan.platform != 'bcm' else
          'BCM takes the address from the role etcd::host and the device, so correct it there: cmsh -c "device; use ' ~ item.item ~ '; interfaces; list"' }}
      loop: "{{ renewed.results }}"
      loop_control: { label: "{{ item.item }}" }
      when: not check_mode
    - name: Wait until {{ item }} is healthy
      wait_for_member: { name: "{{ item }}", stable_for: "{{ stable_for }}", timeout: "{{ start_timeout }}" }
      loop: "{{ nodes }}"
