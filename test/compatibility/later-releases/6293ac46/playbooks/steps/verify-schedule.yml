# Checks that the schedule works on all hosts that must have it.
# A host that is down does not keep the others from getting their schedule, so a dry run leaves this out.
- name: Verify
  when: not check_mode
  block:
    - name: Check that the timer runs on {{ item }}
      systemd_service: { name: "{{ unit }}.timer", enabled: true, state: started }
      delegate_to: "{{ item }}"
      loop: "{{ keepers }}"
      check_mode: true
      register: timer_state
      failed_when: timer_state is changed
    - name: Check that the first snapshots were taken
      assert:
        that: not_taken is not defined
        fail_msg: "the schedule is installed, but its script has failed {{ not_taken | default([]) | join('; ') }}"
        again_with: ""
    - name: Check that no member was left out
      assert:
        that: members is subset(answering)
        fail_msg: >-
          the schedule was changed on all hosts but {{ members | difference(answering) | join(', ') }}, from which there
          is no answer. Run the playbook again later
        again_with: ""
