# `node` stopped answering just before its stop, and its member has been removed since. It may be back by now.
- include_tasks: platforms/{{ site.steps }}/stop-member.yml
- name: Report that etcd could not be stopped on {{ node }}
  debug:
    msg: "{{ node }} has stopped answering, so its member was removed without a stop. When it is back"
    next: { playbook: remove-member, inputs: { node: "{{ node }}" } }
  when: is_silent
