# Renews the faulty certificates on `nodes`, all at once, and starts those members. `found` holds the results of
# etcd_certificate.
- name: >-
    {{ 'Renew' if replaced != [] else 'Keep' }} the certificate of
    {{ (replaced | map(attribute='item') | list if replaced != [] else nodes) | join(', ') }}
  vars:
    replaced: "{{ found.results | rejectattr('good') | selectattr('item', 'in', nodes) | list }}"
  block:
    # A leader cannot be asked to hand over leadership if clients reject its certificate.
    - name: Move leadership away from {{ nodes | first }}
      etcd_move_leader: { away_from: "{{ nodes | first }}" }
      when: >-
        replaced != [] and plan.has_quorum and plan.quorum_status.healthy > 1 and nodes[0] in plan.healthy_voter_nodes
    - include_tasks: platforms/{{ plan.steps }}/replace-certificates.yml
      when: replaced != []
    - include_tasks: platforms/{{ plan.steps }}/start-etcd.yml
      # etcd reads its authorities only when it starts.
      vars: { hanging: "{{ replaced | selectattr('outdated_authorities', '!=', []) | map(attribute='item') | list }}" }
    - name: Read the certificate of {{ item }}
      etcd_certificate: { address: "{{ hostvars[item].quorate_address }}", days: 0 }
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
    - name: Check that {{ item.item }} presents the new certificate
      etcd_served_certificates:
      delegate_to: "{{ item.item }}"
      loop: "{{ replaced }}"
      loop_control: { label: "{{ item.item }}" }
  undo:
    - include_tasks: revert-certificates.yml
      vars: { holder: "{{ old.item }}", pairs: "{{ old.pairs }}" }
      loop: "{{ replaced | selectattr('accepted') | list }}"
      loop_control: { loop_var: old, label: "{{ old.item }}" }
    - import_tasks: revive-member.yml
      vars: { timeout: "{{ start_timeout }}" }
      when: replaced != [] and replaced | rejectattr('accepted') | list == []
    - name: Say which certificates are not put back
      debug:
        msg: >-
          the old certificate of {{ item.item }} is not put back, because it {{ item.problem }}. If the member does not
          serve
        next: { playbook: renew-certificate, inputs: { node: "{{ item.item }}" } }
      loop: "{{ replaced | rejectattr('accepted') | list }}"
      loop_control: { label: "{{ item.item }}" }
    # The changes before this one may be part of the same repair.
    - meta: clear_undo
      when: replaced | rejectattr('accepted') | list != [] or reverted.left | default([]) != []
