# Clears the NOSPACE alarm after a defragmentation, and checks and reports what was freed.
- name: Verify
  block:
    - name: Measure the databases again
      etcd_space:
      register: after
    - name: Clear the NOSPACE alarm
      etcd_disarm:
      when: check_mode or after.percent < 100
    - name: Show the space afterwards
      debug: { msg: "{{ after.summary }}; before: {{ before.summary }}" }
      when: after.summary != before.summary
    - name: Check that etcd accepts writes
      assert:
        that: check_mode or after.percent < 100
        fail_msg: "the data alone fills the quota: {{ more_room }}"
        purpose: To raise the quota
        next: { playbook: raise-quota }
    - name: Check that every member has freed its unused space
      etcd_postconditions:
        defragmented: >-
          {{ worthwhile | items2dict(key_name='name', value_name='size') if needs_defragmenting else {} }}
        cleared_alarm: NOSPACE
    - name: Report that there is nothing to free
      debug:
        msg: >-
          a defragmentation would free less than {{ [min_gain, 10] | max }} % of any database, so there is nothing
          to do
      when: not needs_defragmenting and not before.history
    - name: Report that min_gain leaves out all members
      debug:
        msg: >-
          less than {{ [min_gain, 10] | max }} % of each file is unused, so min_gain leaves out all members. Old
          values of keys do not count as unused; to delete them
        next: { playbook: compact }
      when: not needs_defragmenting and before.history
    - name: Warn if the quota is too small for the data
      debug:
        msg: "the data alone takes {{ after.percent }} % of the quota: {{ more_room }}"
        next: { playbook: raise-quota }
      when: after.percent >= full_at
