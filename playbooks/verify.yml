# Checks that every member is accepted, healthy, and in sync with the others. Changes nothing.
#
#   quorate run verify
- name: Verify the members of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  common_params: [overlay, learners_overlay, etcd_cluster, stable_for, api_hosts]
  tasks:
    - name: Check the cluster
      block:
        - import_tasks: steps/read-site.yml
        - name: Check that all members are healthy voters and hold the same data
          etcd_health:
            learners: 0
            equal_hashes: true
            stable_for: "{{ stable_for }}"
            timeout: "{{ stable_for + 10 }}"
          register: seen
        - name: Check that etcd is set up on exactly the members
          etcd_postconditions: { settled: true, site: "{{ site }}" }

    - import_tasks: steps/check-api-servers.yml
