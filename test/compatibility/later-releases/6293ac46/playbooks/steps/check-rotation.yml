# Registers `plan`, and says before any change whom the run of rotate-authority would lock out.
- name: Check that the members can be restarted
  block:
    - name: Read the members
      etcd_preconditions: { of: rotate-authority, site: "{{ site }}" }
      register: plan
    - import_tasks: check-health.yml
    - name: Warn that other clients will be locked out
      debug:
        msg: >-
          the new certificates lock out every other client that does not have the new file of authorities,
          {{ rotation.trust_file }}. To stop before that, and prepare them
        in_plan: true
        next: { playbook: rotate-authority, inputs: { trust_only: true, authority: "{{ same_authority }}" } }
      when: rotation.locks_out and not trust_only
    - import_tasks: check-unknown-clients.yml
      vars: { unknown: "{{ rotation.unknown_clients }}" }
      when: not trust_only
