# Checks that set-options.yml can change the members one at a time. `checked` holds the results of etcd_options_check.
- vars:
    role_options: "{{ checked.results[0].role_options }}"
    trial: "{{ overlays.overlays[1] }}"
  block:
    - name: Check that no member is being added
      assert:
        that: site.joining_nodes == []
        fail_msg: >-
          {{ site.joining_nodes | join(', ') }} is still in {{ site.learners_overlay }}, and would not get the options
        purpose: To see how to go on
        next: status
    - name: Read the overlays
      cmsh_overlay:
        overlays:
          - { name: "{{ site.overlay }}" }
          - { name: "{{ site.overlay }}-new-options" }
          - { name: "{{ site.learners_overlay }}" }
      register: overlays
    - name: Check that no other change of options is unfinished
      assert:
        that: trial.nodes == [] or role_options == site.options or trial.roles[0].options | sort == role_options | sort
        fail_msg: >-
          an earlier change is unfinished: {{ trial.nodes | join(', ') }} got the options
          {{ trial.roles | map(attribute='options') | flatten | join(' ') }} from the overlay {{ trial.name }}. First
          finish it with quorate resume, or take it back with quorate undo
    - name: Check that the members can restart in turn
      assert:
        that: >-
          overlays.overlays[0].priority | default(0) < 1000 or plan.voters == 1 or may_restart_all
          or role_options == site.options
        fail_msg: >-
          no overlay can have a higher priority than {{ site.overlay }}, so BCM would restart all members at once, and
          etcd would be down for some seconds. Lower the priority of that overlay, or accept it
        again_with: --allow restart-all
