# After an addition. A platform that writes the settings of members keeps their lists up to date itself.
- name: Update the settings of the voters
  when: not site.traits.writes_settings
  block:
    - include_tasks: platforms/{{ site.steps }}/list-all-members.yml
