# Puts the data of the stopped voter `node` back from its copy, and starts it. With `on_stale: leave`, a copy that is
# stale or gone is no failure. `assumes_copy` is true in a dry run that cannot examine the copy yet, and
# `plans_start` if that dry run can still follow the member until it serves again.
# Section 7.2 of the vendor's article, which does not check whether the copy is stale.
- name: Restore {{ node }}
  vars:
    copy: "{{ copies_dir }}/{{ node }}/etcd"
    why_unusable: "{{ put_back.stale | default(copy ~ ' is missing, or the node has not mounted it') }}"
  block:
    - name: Check that etcd is stopped on {{ node }}
      wait_for_etcd: { state: inactive, timeout: 0 }
      delegate_to: "{{ node }}"
    - name: Look for the copy of {{ node }}
      stat: { path: "{{ copy }}" }
      delegate_to: "{{ node }}"
      when: on_stale == 'leave' and not assumes_copy
      register: found_copy
    - name: Restore the data of {{ node }}
      rsync_dir:
        src: "{{ copy }}"
        dest: "{{ site.data_dirs[node] }}"
        wal_dir: "{{ site.wal_dirs[node] }}"
        marker: check
        on_stale: "{{ on_stale }}"
      delegate_to: "{{ node }}"
      when: found_copy is skipped or found_copy.stat.exists
      register: put_back
    - name: Report that the copy cannot be used
      debug: { msg: "the copy of {{ node }} is not put back: {{ why_unusable }}" }
      when: not assumes_copy and why_unusable != ''

- name: Start {{ node }}
  when: assumes_copy or put_back.stale | default('gone') == ''
  block:
    - name: Take a snapshot before the start
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
    - name: Say that the start depends on the copy
      debug: { msg: only if the copy was put back, in_plan: true, at_step: true }
      when: on_stale == 'leave'
    - include_tasks: platforms/{{ site.steps }}/start-members.yml
      vars: { nodes: ["{{ node }}"] }
    - name: Wait until etcd runs steadily on {{ node }}
      wait_for_etcd:
        stable_for: "{{ stable_for }}"
        timeout: "{{ start_timeout }}"
        data_dir: "{{ site.data_dirs[node] }}"
      delegate_to: "{{ node }}"
    # Until the voters are back, any task that reads the cluster would fail.
    - name: Wait until all voters are healthy
      etcd_health:
        known_alarms: "{{ plan.alarms }}"
        stable_for: 0
        timeout: "{{ start_timeout }}"
      when: not check_mode or plans_start
    - name: Wait until the restarted API servers are ready
      api_server_status:
        hosts: "{{ api_before.units | default([]) }}"
        restarted: true
        timeout: "{{ start_timeout }}"
      when: api_before.units | default([]) != [] and plan.alarms == [] and not check_mode
      register: api_after
    - name: Report the API servers that cannot be checked
      debug:
        msg: >-
          no answer from {{ api_after.unreachable | join(', ') }}, so the API server there was not checked. Check it
          when the host is back
        next: status
      when: api_after is not skipped and api_after.unreachable != []
