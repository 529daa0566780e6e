# Has the platform run etcd again on the nodes `outside`, which are among `node`. BCM restarts the other voters when the
# overlay gains a node. So with a quorum, a member whose unit is up to date starts first, and gets its role later. Sets
# `outdated`, the nodes that must wait for BCM to write their unit.
- import_tasks: read-site.yml

- name: Compare the unit on {{ item }} with the role of the members
  etcd_settings: { options: "{{ ['--data-dir=' ~ site.data_dirs[item]] + site.options }}" }
  delegate_to: "{{ item }}"
  loop: "{{ outside if plan.has_head_node else [] }}"
  register: compared

- name: Note the nodes whose unit is missing or outdated
  set_fact: { outdated: "{{ compared.results | selectattr('missing') | map(attribute='item') | list }}" }

- when: outdated != [] or not plan.has_quorum
  block:
    - name: Take a snapshot before the other voters are restarted
      etcd_snapshot: { directory: "{{ backup_dir }}", keep: "{{ keep }}" }
      when: plan.has_quorum
    - include_tasks: platforms/{{ site.steps }}/start-members.yml
      vars: { nodes: "{{ node }}" }
