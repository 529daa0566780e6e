# Gives the running member on `node` the lasting role of the members.
- name: Give {{ node }} the role of the members
  block:
    - name: Read the members
      etcd_status:
      register: seen
    - include_tasks: platforms/{{ site.steps }}/finish-joining.yml
      vars: { peer_url: "{{ site.peer_urls[node] }}", had_started: true }
