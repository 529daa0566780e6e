# BCM issues a certificate if it finds none. `replaced` holds results of etcd_certificate.
- name: Stop {{ item.item }}, move its certificate
  etcd_discard_certificate: { files: "{{ item.files }}" }
  delegate_to: "{{ item.item }}"
  loop: "{{ replaced }}"
  loop_control: { label: "{{ item.item }}" }
  allow: [quorum-lost]

- when: not check_mode
  block:
    - name: Wait until BCM has issued a new certificate
      wait_for: { path: "{{ item[1] }}", timeout: "{{ start_timeout }}" }
      delegate_to: "{{ item[0].item }}"
      loop: "{{ replaced | subelements('files') }}"
      loop_control: { label: "{{ item[0].item }}: {{ item[1] }}" }
  rescue:
    - name: Report that BCM has issued no certificate
      assert:
        that: false
        fail_msg: >-
          {{ replaced | map(attribute='item') | join(', ') }}: BCM issued no new certificate within {{ start_timeout }}
          s. For the cause, see `events 50` in cmsh. The events end after ten failed starts
        purpose: To have BCM try again at once, and report it
        next: { shell: "cmsh -c 'device; use {{ replaced[0].item }}; services; reset etcd'" }
