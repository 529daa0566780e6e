# Applies the options of `change`, a result of etcd_options_check, to etcd on `node`; `undoes` restores the former
# options. BCM restarts all nodes of an overlay at once if its role changes, so the members get the options one at a
# time from a trial overlay with a higher priority.
- name: Read the priority of the overlay
  cmsh_overlay: { overlays: [{ name: "{{ site.overlay }}" }, { name: "{{ site.overlay }}-new-options" }] }
  register: usual

- name: Read the process ID of etcd on {{ node }}
  systemd_check: { unit: etcd, timeout: 0 }
  delegate_to: "{{ node }}"
  register: started
  failed_when: false
  # An undo must take a dead node out of the trial overlay too, which needs only cmsh.
  ignore_unreachable: "{{ undoes is defined }}"

# The role has the options already, and etcd was not restarted with them.
- import_tasks: restart-etcd.yml
  when: change.role_options == site.options and node not in usual.overlays[1].nodes

- when: change.role_options != site.options or node in usual.overlays[1].nodes
  vars:
    returns: "{{ undoes is defined or change.role_options == site.options }}"
    priority: "{{ usual.overlays[0].priority | default(0) + 1 }}"
    in_turn: "{{ plan.voters > 1 and priority <= 1000 }}"
  block:
    - name: Put {{ node }} into the trial overlay
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
          - name: "{{ site.overlay }}-new-options"
            clone_from: "{{ site.overlay }}"
            priority: "{{ priority }}"
            all_head_nodes: false
            categories: []
            nodes_present: ["{{ node }}"]
            roles: [{ name: Etcd::Host, options: "{{ change.role_options }}" }]
      when: in_turn and not returns
      register: tried
    - import_tasks: leave-trial-overlay.yml
      when: in_turn and returns
    - name: Set the options in the role
      vars:
        # An undo keeps what has been changed in the role since: other options, and other values of the same ones.
        in_role: "{{ usual.overlays[0].roles[0].options }}"
        kept: "{{ in_role | reject('in', change.role_options | difference(site.options)) | list }}"
        kept_flags: "^({{ kept | map('regex_replace', '[= ].*', '') | map('regex_escape') | join('|') }})([= ]|$)"
        former_words: >-
          {{ site.options if in_role == change.role_options
          else kept + site.options | difference(change.role_options) | reject('match', kept_flags) | list }}
      cmsh_overlay:
        overlays:
          - name: "{{ site.overlay }}"
            roles: [{ name: Etcd::Host, options: "{{ former_words if undoes is defined else change.role_options }}" }]
      when: not in_turn
      register: committed
    - name: Wait until BCM has restarted etcd on {{ node }}
      systemd_check:
        unit: etcd
        other_than_pid: "{{ started.main_pid }}"
        tolerate_for: 30
        timeout: "{{ settle_timeout }}"
      delegate_to: "{{ node }}"
      when: started is reachable and (tried is changed or left is changed or committed is changed)
