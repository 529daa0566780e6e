# Kubernetes is what this etcd is for: its API server answers, and the list of etcd servers that it was started with has every voter.
# Where no API server runs on this host there is nothing to look at. Takes `seen`, the result of etcd_health or etcd_status.
- name: "6.3 Read the unit of the API server"
  command:
    argv: [systemctl, show, --property=ExecStart, --, "{{ api_unit }}"]
  register: api
  changed_when: false

- name: "6.3 The API server knows every voter"
  assert:
    that: voter.client_urls[0] | default('') in api.stdout
    fail_msg: >-
      {{ voter.name }} is not among the etcd servers of {{ api_unit }}; BCM writes that list: look at the overlays, and restart it
      with: systemctl restart {{ api_unit }}
  loop: "{{ seen.members | selectattr('role', 'equalto', 'voter') | selectattr('started') | list }}"
  loop_control: { loop_var: voter, label: "{{ voter.name }}" }
  when: "'--etcd-servers' in api.stdout"

- name: "6.3 The API server is ready"
  command:
    argv: [curl, --disable, --silent, --show-error, --fail, --max-time, "5", --cacert, "{{ api_ca }}", "{{ api_url }}/readyz"]
  register: ready
  changed_when: false
  until: ready.rc == 0
  retries: 5
  delay: 2
  when: "'--etcd-servers' in api.stdout"
