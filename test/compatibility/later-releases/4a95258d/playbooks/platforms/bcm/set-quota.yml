# BCM restarts all members at once with the new option. `quota` is in bytes.
- name: Set the quota in the role
  cmsh_overlay:
    overlays:
      - name: "{{ site.overlay }}"
        roles:
          - name: Etcd::Host
            options_absent: "{{ site.options | select('match', '--quota-backend-bytes') | reject('equalto', option) | list }}"
            options_present: ["{{ option }}"]
  vars: { option: "--quota-backend-bytes={{ quota }}" }
