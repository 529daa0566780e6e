- name: Inputs that name nodes
  hosts: "{{ first }}"
  params:
    first: { type: node }
    members: { type: nodes, minItems: 1 }
    retired: { type: nodes, unlisted: true, default: [] }
  tasks:
    - debug: { msg: "{{ members | join(' ') }}, without {{ retired | join(' ') }}" }
