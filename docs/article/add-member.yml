# Section 6 of the vendor's article, in one file to read and to copy: adds a node to etcd under BCM.
# The shipped add-member also completes an addition that was left half done, and works on every platform.
#
#   quorate run docs/article/add-member.yml -e node=node003
- name: Add a member
  hosts: headnode
  params:
    node: { type: node, description: The node to add as a member }
    even: { type: boolean, default: false, description: Allow an even number of voters }
  common_params: [backup_dir, stable_for]
  vars:
    peer_url: "{{ site.peer_urls[node] }}"
    spool: "{{ site.data_dirs[node] }}"
  tasks:
    - name: Read how the cluster is set up
      etcd_site:
      register: site
    - name: 1. Check that all voters are healthy, with etcd 3.4.4 or newer
      etcd_health: { min_version: 3.4.4, stable_for: "{{ stable_for }}" }
    - name: 2. Check that {{ node }} can be added
      etcd_preconditions: { of: add-member, node: "{{ node }}", even: "{{ even }}", site: "{{ site }}" }
      register: plan
    - name: Check that the API servers can be updated
      api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", updatable: true, readiness: false }
      when: site.traits.updates_api_servers

    - when: node in plan.to_add
      block:
        - name: 6.1 Check the node
          delegate_to: "{{ node }}"
          block:
            - name: Check that etcd is stopped on {{ node }}
              systemd_check: { unit: etcd, state: inactive, timeout: 0 }
            - name: Check the installation, disk and certificate of {{ node }}
              etcd_node_check: { data_dir: "{{ spool }}", peer_url: "{{ peer_url }}", db_size: "{{ plan.db_size }}" }
        - name: 4. Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}" }
        # The article deletes old data, which may be the only copy of something.
        - name: 6.1 Move old data on {{ node }} aside
          directory: { path: "{{ item }}", state: empty, mode: "0700", unless_active: etcd }
          delegate_to: "{{ node }}"
          loop: "{{ [spool, site.wal_dirs[node]] | select | list }}"
        - name: Create the directory for certificates on {{ node }}
          directory: { path: "{{ site.certificate_dir }}" }
          delegate_to: "{{ node }}"
        # A FULL install of a data node waits for a confirmation before it wipes the disk.
        - name: Mark {{ node }} as a data node
          cmsh_device: { node: "{{ node }}", data_node: true }

        - name: 6.2 Add {{ node }} as a learner
          etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: learner }
        # BCM restarts all voters at this commit, for which the guard wants a snapshot of the present members.
        - name: Take a snapshot before BCM restarts the voters
          etcd_snapshot: { directory: "{{ backup_dir }}", reuse: true }
        - name: 6.3 Start {{ node }} in the overlay for learners
          cmsh_overlay:
            overlays:
              - name: "{{ site.learners_overlay }}"
                clone_from: "{{ site.overlay }}"
                priority: 510
                all_head_nodes: false
                categories: []
                nodes: ["{{ node }}"]
                roles: [{ name: Etcd::Host, options: "{{ site.learner_options }}" }]
        - name: 6.3 Wait until etcd runs on {{ node }}
          systemd_check: { unit: etcd, timeout: 300, data_dir: "{{ spool }}", db_size: "{{ plan.db_size }}" }
          delegate_to: "{{ node }}"
        - name: Wait until all voters are healthy again
          etcd_health: { stable_for: 0, timeout: 300 }
        - name: 6.4 Wait until {{ node }} is in sync
          wait_for_learner: { peer_url: "{{ peer_url }}", data_dir: "{{ spool }}" }

        # The article promotes first. But this step restarts the member, which costs nothing while it has no vote.
        - name: Read the process ID of etcd on {{ node }}
          systemd_check: { unit: etcd, timeout: 60 }
          delegate_to: "{{ node }}"
          register: learner
        - name: 6.5 Move {{ node }} to the voters' overlay
          cmsh_overlay:
            overlays:
              - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
              - { name: "{{ site.overlay }}", nodes_present: ["{{ node }}"] }
        - name: 6.5 Wait until BCM has restarted etcd on {{ node }}
          systemd_check: { unit: etcd, other_than_pid: "{{ learner.main_pid }}", restart_within: 120, stable_for: "{{ stable_for }}", timeout: 300 }
          delegate_to: "{{ node }}"
        - name: 6.4 Wait until {{ node }} is in sync again
          wait_for_learner: { peer_url: "{{ peer_url }}", data_dir: "{{ spool }}" }
        - name: 6.4 Promote {{ node }}
          etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: voter }

    - name: Wait until all voters are healthy and hold the same data
      etcd_health: { learners: 0, equal_hashes: true, stable_for: "{{ stable_for }}", timeout: 120 }
    # BCM 9 does this by itself.
    - name: Update the API servers' list of members
      api_server_members:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: "{{ site.client_urls | dict2items | selectattr('key', 'in', site.nodes + [node]) | list | items2dict }}"
      when: site.traits.updates_api_servers
    - name: Check that {{ node }} is a regular voter
      etcd_postconditions: { voters: ["{{ node }}"], site: "{{ site }}" }
