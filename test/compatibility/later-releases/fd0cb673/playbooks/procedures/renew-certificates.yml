# Renews the wrong certificates among those of the members on `nodes`, all at the same time, and starts these members. If BCM issues no new
# certificate, the old ones are put back. Takes `found`, the results of etcd_certificate, and `before`, the result of etcd_status.
- name: "Replace the certificates"
  vars:
    replaced: "{{ found.results | rejectattr('good') | selectattr('item', 'in', nodes) | list }}"
    wrong: "{{ replaced | map(attribute='item') | list }}"
    # Pairs of a node and a file.
    old_files: >-
      {{ (wrong | zip(replaced | map(attribute='certificate')) | list) + (wrong | zip(replaced | map(attribute='key')) | list) }}
  when: wrong | length > 0
  block:
    - name: "Move leadership away from {{ wrong | first }}"
      etcd_move_leader:
        environment_module: "{{ environment_module }}"
        away_from: "{{ wrong | first }}"
      when: before.quorum_status.spare_voters >= 0 and before.quorum_status.healthy > 1

    - name: "Stop etcd on {{ item.item }}, and move its old certificate aside"
      etcd_discard_certificate:
        certificate: "{{ item.certificate }}"
        key: "{{ item.key }}"
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ item.item }}"
      loop: "{{ replaced }}"
      loop_control: { label: "{{ item.item }}" }
      allow: [quorum-lost]

    - name: "Wait until BCM has issued a new certificate"
      wait_for:
        path: "{{ item[1] }}"
        timeout: "{{ start_timeout }}"
      delegate_to: "{{ item[0] }}"
      loop: "{{ old_files }}"
      loop_control: { label: "{{ item | join(': ') }}" }
      when: not check_mode
  rescue:
    - name: "Put the old certificate and its key back"
      command:
        argv: [mv, --, "{{ item[1] }}.old", "{{ item[1] }}"]
        creates: "{{ item[1] }}"
        repeatable: true
      delegate_to: "{{ item[0] }}"
      loop: "{{ old_files }}"
      loop_control: { label: "{{ item | join(': ') }}" }

    - name: "Start etcd on {{ item }} with the old certificate"
      systemd_service: &started
        name: etcd
        state: started
        no_block: true
        environment_module: "{{ environment_module }}"
      delegate_to: "{{ item }}"
      loop: "{{ wrong }}"

    - name: "Report why no certificate was renewed"
      fail:
        msg: >-
          {{ wrong | join(', ') }}: the old certificate is back, because
          {{ "BCM issued no new one within " ~ start_timeout ~ " s. For the cause, see BCM's events: cmsh -c 'events 50'"
          if ansible_failed_task.name.startswith('Wait until BCM') else 'this failed: ' ~ ansible_failed_task.name ~ ': ' ~ ansible_failed_result.msg }}

- name: "Start etcd on {{ item }}"
  systemd_service: *started
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"

- name: "Is the certificate of {{ item }} valid now?"
  etcd_certificate:
    address: "{{ hostvars[item].address }}"
    days: 0
  delegate_to: "{{ item }}"
  loop: "{{ nodes }}"
  register: renewed

- name: "Is it for the right address?"
  assert:
    that: item.good
    fail_msg: >-
      the new certificate of {{ item.item }} {{ item.problem }}: BCM issues it for what the role etcd::host and the device say, so correct the
      address there: cmsh -c "device; use {{ item.item }}; interfaces; list"
  loop: "{{ renewed.results }}"
  loop_control: { label: "{{ item.item }}" }
  when: not check_mode

- name: "Wait until {{ item }} is healthy"
  wait_for_member:
    name: "{{ item }}"
    stable_for: "{{ stable_for }}"
    timeout: "{{ start_timeout }}"
    environment_module: "{{ environment_module }}"
  loop: "{{ nodes }}"
