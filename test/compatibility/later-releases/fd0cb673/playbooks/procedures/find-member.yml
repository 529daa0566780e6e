# Finds the member to work on, by its node or by its ID. Members on hosts that BCM does not know can be found only by ID. Registers `before`.
# Sets `meant`, a list with the member, and `host`, its node, which is '' if BCM does not know it.
- name: "Is either `node` or `id` given?"
  assert:
    that: (node == '') != (id == '')
    fail_msg: "name the member with -e node=NODE, or with -e id=ID if BCM does not know its host; quorate status shows both"

- name: "Does BCM know the node?"
  assert:
    that: node == '' or node in groups.all
    fail_msg: "{{ node }}: unknown to BCM; to list the known hosts: quorate inventory"

- name: "5.1 Read how BCM runs etcd"
  import_tasks: site.yml

- name: "1. Look at the cluster"
  etcd_status:
    environment_module: "{{ environment_module }}"
  register: before

- name: "2. Is there a quorum?"
  assert:
    that: before.quorum_status.spare_voters >= 0
    fail_msg: >-
      {{ before.quorum_status.healthy }} of {{ before.quorum_status.voters }} voters are healthy, and a quorum needs
      {{ before.quorum_status.quorum }}. Recover a voter first, or restore the cluster from a snapshot: quorate status

- name: "5. Find the member"
  set_fact:
    meant: >-
      {{ before.members | selectattr('id', 'equalto', id | lower) | list if id != ''
      else (before.members | selectattr('name', 'equalto', node) | list
      + before.members | rejectattr('started') | selectattr('peer_url', 'equalto', site.peer_urls[node]) | list)
      or before.members | selectattr('node', 'equalto', node) | list }}

- name: "5. Does the name match only one member?"
  assert:
    that: meant | length < 2
    fail_msg: >-
      {{ meant | length }} members are named {{ node }}, at {{ meant | map(attribute='peer_url') | join(' and ') }}. Instead of
      -e node={{ node }}, use the ID of the right one: {{ meant | map(attribute='id') | map('regex_replace', '^', '-e id=') | join(' or ') }}

- name: "5. Find its node"
  set_fact:
    host: >-
      {{ node if node != '' else site.peer_urls | dict2items | selectattr('value', 'in', meant | map(attribute='peer_url') | list)
      | map(attribute='key') | first | default('') }}

- name: "5. Does a member have this ID?"
  assert:
    that: id == '' or meant | length == 1 or repeated_run
    fail_msg: "no member has the ID {{ id }}; members are {{ before.members | map(attribute='id') | join(', ') }}"
