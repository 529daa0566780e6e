# Section 5 of the vendor's article, in one file to read and to copy: removes a node from etcd under BCM, dead or alive.
# The shipped remove-member also handles members with a wrong or unknown address, and works on every platform.
#
#   quorate run docs/article/remove-member.yml -e node=node003
- name: Remove a member
  hosts: headnode
  lowers_fault_tolerance: true
  params:
    node: { type: node, description: The node whose member to remove }
  common_params: [backup_dir]
  vars:
    peer_url: "{{ site.peer_urls[node] }}"
  tasks:
    - name: Read how the cluster is set up
      etcd_site:
      register: site
    - name: 2. Check that {{ node }} can be removed
      etcd_preconditions: { of: remove-member, node: "{{ node }}", site: "{{ site }}" }
      register: plan
    - name: Check that the API servers can be updated
      api_server_status: { hosts: "{{ site.api_hosts }}", other_urls: "{{ site.taken_urls }}", updatable: true, readiness: false }
      when: site.traits.updates_api_servers
    - name: Find out whether {{ node }} answers
      ping:
      delegate_to: "{{ node }}"
      ignore_unreachable: true
      register: answer
    - name: 5.2 List the members
      etcd_status:
      register: seen

    - when: node in seen.member_nodes
      block:
        - name: 4. Take a snapshot
          etcd_snapshot: { directory: "{{ backup_dir }}", not_from: "{{ node }}" }
        - name: Move leadership away from {{ node }}
          etcd_move_leader: { away_from: "{{ node }}" }
          when: node in seen.voter_nodes
        # The article stops the member first. With two voters that stops all writes, and then no member can be removed.
        - name: 5.2 Remove {{ node }} before it stops
          etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: absent }
          when: seen.voters == 2

    # Otherwise BCM would start etcd again, and with an empty disk it would exit with "has already been bootstrapped".
    - name: 5.1 Take {{ node }} out of the overlays
      cmsh_overlay:
        overlays:
          - { name: "{{ site.overlay }}", nodes_absent: ["{{ node }}"] }
          - { name: "{{ site.learners_overlay }}", nodes_absent: ["{{ node }}"] }
        unassign_from: ["{{ node }}"]
    - name: Stop an etcd that was started by hand on {{ node }}
      systemd_service: { name: etcd, state: stopped }
      delegate_to: "{{ node }}"
      when: node in plan.running_nodes and node not in site.nodes
    - name: 5.1 Wait until etcd has stopped on {{ node }}
      systemd_check: { unit: etcd, state: inactive, timeout: 120 }
      delegate_to: "{{ node }}"
      when: answer is reachable
    - name: 5.2 Remove {{ node }}
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ peer_url }}", state: absent }

    # A removed member must never run with its old data again.
    - name: Move the data of {{ node }} aside
      directory: { path: "{{ item }}", state: empty, mode: "0700", unless_active: etcd }
      delegate_to: "{{ node }}"
      loop: "{{ [site.data_dirs[node], site.wal_dirs[node]] | select | list }}"
      when: answer is reachable
    # BCM 9 does this by itself.
    - name: Update the API servers' list of members
      api_server_members:
        hosts: "{{ site.api_hosts }}"
        other_urls: "{{ site.taken_urls }}"
        members: "{{ site.client_urls | dict2items | selectattr('key', 'in', seen.voter_nodes | difference([node])) | list | items2dict }}"
      when: site.traits.updates_api_servers
    - name: Check that the member is gone
      etcd_postconditions: { gone: "{{ plan.gone }}", site: "{{ site }}" }
      register: after
    - name: Wait until the remaining voters hold the same data
      etcd_health: { equal_hashes: true, stable_for: 2, timeout: 120 }
      when: after.all_healthy
