# BCM issues a certificate if it finds none. If it fails to, the old certificates are put back. `replaced` holds results of
# etcd_certificate.
- vars:
    wrong: "{{ replaced | map(attribute='item') | list }}"
    # Pairs of a result and one of its files.
    old_files: "{{ replaced | subelements('files') }}"
  block:
    - name: Stop {{ item.item }}, move its certificate
      etcd_discard_certificate: { files: "{{ item.files }}" }
      delegate_to: "{{ item.item }}"
      loop: "{{ replaced }}"
      loop_control: { label: "{{ item.item }}" }
      allow: [quorum-lost]
    - name: Wait until BCM has issued a new certificate
      wait_for: { path: "{{ item[1] }}", timeout: "{{ start_timeout }}" }
      delegate_to: "{{ item[0].item }}"
      loop: "{{ old_files }}"
      loop_control: { label: "{{ item[0].item }}: {{ item[1] }}" }
      when: not check_mode
      register: issued
  rescue:
    - name: Put the old certificate and its key back
      command: { argv: [mv, --, "{{ item[1] }}.old", "{{ item[1] }}"], creates: "{{ item[1] }}", repeatable: true }
      delegate_to: "{{ item[0].item }}"
      loop: "{{ old_files }}"
      loop_control: { label: "{{ item[0].item }}: {{ item[1] }}" }
    - name: Start etcd on {{ item }} with the old certificate
      systemd_service: { name: etcd, state: started, no_block: true }
      delegate_to: "{{ item }}"
      loop: "{{ wrong }}"
    - name: Report that BCM has issued no certificate
      fail:
        msg: >-
          {{ wrong | join(', ') }}: the old certificate is back, because BCM issued no new one within {{ start_timeout }} s.
          For the cause, see BCM's events: cmsh -c 'events 50'
      when: issued is defined and issued is failed
    - name: Report why no certificate was renewed
      fail:
        msg: "{{ wrong | join(', ') }}: the old certificate is back, because this failed: {{ ansible_failed_task.name }}: {{ ansible_failed_result.msg }}"
