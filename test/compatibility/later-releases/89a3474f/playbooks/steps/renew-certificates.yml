# Renews the faulty certificates on `nodes`, all at once, and starts those members. `found` holds the results of etcd_certificate.
- name: Renew the certificate of {{ nodes | join(', ') }}
  vars:
    replaced: "{{ found.results | rejectattr('good') | selectattr('item', 'in', nodes) | list }}"
  block:
    # A leader cannot be asked to hand over leadership if clients reject its certificate.
    - name: Move leadership away from {{ nodes | first }}
      etcd_move_leader: { away_from: "{{ nodes | first }}" }
      when: replaced != [] and plan.has_quorum and plan.quorum_status.healthy > 1 and nodes[0] in plan.healthy_voter_nodes
    - include_tasks: platforms/{{ plan.steps }}/replace-certificates.yml
      when: replaced != []
    - include_tasks: platforms/{{ plan.steps }}/start-etcd.yml
    - name: Read the certificate of {{ item }}
      etcd_certificate: { address: "{{ hostvars[item].address }}", days: 0 }
      delegate_to: "{{ item }}"
      loop: "{{ nodes }}"
      register: renewed
    - name: Check that the certificate is valid now
      assert:
        that: item.good
        fail_msg: "the new certificate of {{ item.item }} {{ item.problem }}: {{ plan.address_hints[item.item] }}"
      loop: "{{ renewed.results }}"
      loop_control: { label: "{{ item.item }}" }
      when: not check_mode
    - name: Wait until {{ item }} is healthy
      wait_for_member: { name: "{{ item }}", stable_for: "{{ stable_for }}", timeout: "{{ start_timeout }}" }
      loop: "{{ nodes }}"
