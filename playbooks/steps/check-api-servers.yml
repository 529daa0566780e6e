# Checks that each Kubernetes API server is ready and lists every voter in `seen`, the result of etcd_health.
- name: Check the API servers
  block:
    - name: Read the state of the API servers
      api_server_status:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: "{{ site.client_urls | dict2items | selectattr('key', 'in', seen.voter_nodes) | list | items2dict }}"
        updatable: "{{ must_be_updatable | default(false) }}"
        timeout: 10
      register: checked_api
    - name: Check that every API server is ready
      assert:
        that: checked_api.not_ready == []
        fail_msg: "the API server on {{ checked_api.not_ready | join(', ') }} is not ready"
        purpose: To restart it
        next: { playbook: restart-api-server }
    - name: Check that every API server knows every voter
      assert:
        that: checked_api.outdated == []
        fail_msg: >-
          the API server on {{ checked_api.outdated | join(', ') }} does not know every voter{{
          '. Add the others to its --etcd-servers' if not site.traits.updates_api_servers
          else '' if is_updatable
          else '. BCM writes its list: check the overlays, and then restart the unit kube-apiserver' }}
        purpose: To update its list
        next: "{{ {'playbook': 'update-api-servers'} if is_updatable else omit }}"
      vars:
        is_updatable: >-
          {{ site.traits.updates_api_servers and 'static pod' in checked_api.servers | map(attribute='runs_as') }}
