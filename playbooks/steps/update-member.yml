# Restarts etcd on `node`, so that it runs the installed version, `versions[0]`.
- name: Update {{ node }}
  block:
    - import_tasks: restart-member.yml
    - name: Read the version that {{ node }} runs
      etcd_status:
      register: now
    - name: Check that {{ node }} runs {{ versions[0] }}
      assert:
        that: >-
          check_mode
          or now.members | selectattr('node', 'equalto', node) | map(attribute='version') | first == versions[0]
        fail_msg: "{{ node }} was restarted, but does not run {{ versions[0] }}"
        purpose: To see which program its unit starts
        next: { shell: "ssh {{ node }} systemctl cat etcd" }
