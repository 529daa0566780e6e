# Ends a run of rotate-authority, and says what is left to do. `issues` is false if the run has stopped after trusting.
- name: Verify
  block:
    - name: Wait until all voters are healthy
      etcd_health: { stable_for: 2, timeout: "{{ settle_timeout }}" }
    - meta: clear_undo
      when: drop_old or extend
    - name: Finish the change
      etcd_authority:
        state: finished
        members: "{{ members }}"
        api_hosts: "{{ site.api_hosts }}"
        authority: "{{ authority }}"
        extend: "{{ extend }}"
      when: drop_old or extend
    - name: Say what other clients need
      debug:
        msg: >-
          give any other client the file {{ rotation.trust_file }} before {{ rotation.expires }}. Its certificate stays
          valid
      when: extend
    - name: Say how to go on
      debug:
        msg: >-
          both authorities are trusted, and no certificate was replaced. Give every other client the file
          {{ rotation.trust_file }}. Then, to issue the certificates
        next: { playbook: rotate-authority, inputs: { authority: "{{ same_authority }}" } }
      when: not (issues or check_mode)
    - name: Say how to finish
      debug:
        msg: >-
          both authorities are trusted. Any other client now needs the file {{ rotation.trust_file }} to connect, and a
          certificate that is signed with {{ rotation.key }}.next. Then, to drop the old authority
        next: { playbook: rotate-authority, inputs: { drop_old: true, authority: "{{ same_authority }}" } }
      when: issues and not (drop_old or extend or check_mode)
