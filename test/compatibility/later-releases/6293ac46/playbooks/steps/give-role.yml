# Gives the running voter on `node` the lasting role of the members.
- name: Give {{ node }} the role of the members
  block:
    - include_tasks: platforms/{{ site.steps }}/join.yml
      vars: { peer_url: "{{ site.peer_urls[node] }}", steps: [give-role] }
