# Gathers everything that restore-cluster needs before its first change. Registers `site`, `file`, `plan`, `api` and
# `restore`.
- name: Check the snapshot and the nodes
  block:
    - import_tasks: read-site.yml
    - import_tasks: find-old-nodes.yml
      vars: { new_nodes: "{{ nodes }}", known_lost: "{{ lost }}", needs_api_servers: true }
    - name: Fetch the off-site copy
      etcd_offsite_fetch:
        snapshot: "{{ snapshot }}"
        offsite_key: "{{ offsite_key }}"
        directory: "{{ backup_dir }}"
        scratch_dir: "{{ scratch_dir }}"
      delegate_to: "{{ nodes[0] }}"
      check_mode: false
      register: fetched
      when: offsite_key != '' or snapshot is not match('/|$') or snapshot.endswith('.tar.gz.age')
    - name: Check the snapshot
      etcd_snapshot_check:
        path: "{{ fetched.path | default(snapshot) }}"
        directory: "{{ backup_dir }}"
        without_checksum: "{{ without_checksum }}"
        other_hosts: true
        also_on: "{{ nodes | difference(plan.silent) }}"
      delegate_to: "{{ nodes[0] }}"
      register: file
    - name: Read the data on {{ item }}
      etcd_data_check: { data_dir: "{{ site.data_dirs[item] }}" }
      delegate_to: "{{ item }}"
      loop: "{{ plan.answering }}"
      loop_control: { parallel: true }
      register: held
    - include_tasks: platforms/{{ site.steps }}/read-before-restore.yml
      when: site.traits.writes_settings
    - name: Decide whether and how to restore
      etcd_restore_plan:
        nodes: "{{ nodes }}"
        despite_quorum: "{{ despite_quorum }}"
        snapshot: "{{ file }}"
        earlier: "{{ earlier }}"
        cluster: "{{ plan }}"
        data: "{{ held.results }}"
        site: "{{ site }}"
        overlay: "{{ overlays.overlays[0] | default({'categories': [], 'all_head_nodes': false}) }}"
        api_servers: "{{ api.servers }}"
        old_nodes: "{{ (plan.answering + plan.silent + plan.member_nodes) | unique }}"
      register: restore
    - import_tasks: check-newer-data.yml
    - when: restore.restores
      vars: { silent: "{{ (plan.silent + api.unreachable) | unique }}" }
      block:
        - name: Check that all nodes that do not answer are named in `lost`
          assert:
            that: silent is subset(lost)
            fail_msg: >-
              no answer from {{ silent | difference(lost) | join(', ') }}. If these nodes are only cut off, they may
              still have a quorum and serve clients. If they are off, or their data are lost, confirm it: -e
              lost={{ silent | join(',') }}
            again_with: -e lost={{ (lost + silent) | unique | join(',') }}
        - include_tasks: platforms/{{ site.steps }}/check-new-nodes.yml
          vars: { new_nodes: "{{ nodes }}", new_members: "{{ restore.members }}" }
          when: not site.traits.writes_settings
        - name: Check the installation, disk and certificate of {{ item }}
          etcd_node_check:
            data_dir: "{{ site.data_dirs[item] }}"
            peer_url: "{{ site.peer_urls[item] }}"
            db_size: "{{ file.size }}"
          delegate_to: "{{ item }}"
          loop: "{{ nodes }}"
          loop_control: { parallel: true }
        - name: Show the contents of the snapshot
          debug:
            msg: >-
              {{ file.path }} {{ 'is empty: no key was ever written to it' if file.is_empty | default(false)
              else 'holds the data up to revision ' ~ file.revision
              ~ (', with at most ' ~ file['keys'] ~ ' keys' if file['keys'] > 0 else '') }}, and was {{ file.time }};
              {{ restore.revision_note }}
            in_plan: true
    - name: Report that the data are not restored again
      debug:
        msg: >-
          this cluster is the one that an earlier run restored from {{ snapshot }}. It keeps its data, and only the
          remaining steps are run. To restore the snapshot again, run the playbook again with -e despite_quorum=true
      when: not restore.restores
