# Updates the list of etcd members in the Kubernetes API servers, one after the other. Only BCM 10 and 11 need this.
# Playbooks that change the members do it themselves: run this after a change by other means, or if a host with an API
# server was off during a change.
#
#   quorate run update-api-servers
- name: Update the list of etcd members in the Kubernetes API servers
  hosts: headnode
  expect_hosts: 1
  common_params: [overlay, learners_overlay, etcd_cluster, spool, api_hosts, api_manifests]
  tasks:
    - name: Find the API servers
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that the platform can update the API servers
          etcd_preconditions: { of: update-api-servers, site: "{{ site }}" }
          when: not site.traits.updates_api_servers
        - name: Check that there is an API server
          api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", required: true }

    - import_tasks: platforms/bcm/update-member-lists.yml

    - name: Verify
      when: not check_mode
      block:
        - name: Read the voters
          etcd_status:
          register: now
        - name: Read the members that the API servers know
          api_server_status:
            hosts: "{{ site.api_hosts }}"
            other_urls: "{{ site.taken_urls }}"
            members: >-
              {{ site.client_urls | dict2items | selectattr('key', 'in', now.voter_nodes) | list | items2dict }}
            readiness: false
          register: updated
        - name: Check that every API server knows every voter
          assert:
            that: updated.outdated == []
            fail_msg: the API server on {{ updated.outdated | join(', ') }} still does not know every voter
            next: status
        - name: Check that every host with an API server has answered
          assert:
            that: told.unreachable == []
            fail_msg: >-
              no answer from {{ told.unreachable | join(', ') }}, so an API server there was not updated. Run this again
              when those hosts are back
