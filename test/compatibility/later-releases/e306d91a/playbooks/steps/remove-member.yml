# Removes `node` from etcd and stops it permanently. Every step checks the current state first, so a partial removal is completed and a
# finished one is left alone. An unreachable node is removed too: etcd is no longer set up to start there.
- name: Remove {{ node }}
  vars:
    # A member may have been added with a wrong URL, such as that of the client port.
    listed_urls: "{{ seen.members | selectattr('node', 'eq', node) | map(attribute='peer_urls') | flatten }}"
    listed_url: "{{ site.peer_urls[node] if listed_urls == [] or site.peer_urls[node] in listed_urls else listed_urls[0] }}"
  block:
    - name: Read the members
      etcd_status:
      register: seen
    - include_tasks: check-dependent-api-servers.yml
      when: not site.traits.updates_api_servers and not site.traits.local_api_servers and site.api_hosts != [] and node in seen.healthy_voter_nodes

    - name: Find out whether {{ node }} answers
      ping:
      delegate_to: "{{ node }}"
      ignore_unreachable: true
      register: answer

    - name: Report that {{ node }} does not answer
      debug:
        msg: >-
          {{ node }} does not answer, so quorate cannot verify that etcd has stopped there. Its data stays in {{ site.data_dirs[node] }}; add-member moves
          it aside
      when: answer is unreachable

    - name: Take a snapshot before the removal
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}", not_from: "{{ node }}" }
      when: node in seen.member_nodes or site.peer_urls[node] in seen.peer_urls

    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }
      when: node in seen.voter_nodes

    # The article stops the member first. But stopping one of two voters stops all writes, and then no member can be removed any more.
    - name: Remove {{ node }} before it stops
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ listed_url }}", state: absent }
      when: node in seen.voter_nodes and seen.voters == 2

    - include_tasks: platforms/{{ site.steps }}/stop-member.yml

    - name: Wait until etcd has stopped on {{ node }}
      wait_for_etcd: { state: inactive, timeout: "{{ stop_timeout }}" }
      delegate_to: "{{ node }}"
      when: answer is reachable

    # Section 5.2 of the vendor's article. The report of the run keeps the list of members.
    - name: Remove {{ node }}
      etcdctl_member: { name: "{{ node }}", peer_url: "{{ listed_url }}", state: absent }

    # A removed member must never run with its old data again. But a broken disk must not keep it from being replaced.
    - when: answer is reachable
      block:
        - name: Move the data of {{ node }} aside
          directory: { path: "{{ site.data_dirs[node] }}", state: empty, keep: "{{ keep }}", mode: "0700", unless_active: etcd }
          delegate_to: "{{ node }}"
          ignore_errors: true
          register: old_data
        - include_tasks: move-wal-aside.yml
          when: old_data is not failed
        - name: Report that the old data stays on {{ node }}
          debug:
            msg: >-
              the old data stays in {{ site.data_dirs[node] }} on {{ node }}, because it cannot be moved. etcd is no longer started there. Before the
              node is used again, repair or replace its disk
          when: old_data is failed
