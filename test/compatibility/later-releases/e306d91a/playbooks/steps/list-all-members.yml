# Updates the member list in each voter's settings after an addition. A platform that manages those settings does this itself.
- name: Update the settings of the voters
  when: not site.traits.writes_settings
  block:
    - include_tasks: platforms/{{ site.steps }}/list-all-members.yml
