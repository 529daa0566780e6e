# Checks for what blocks every addition: another learner, a member that never started, a peer URL that differs from BCM's. `joining` are the
# peer URLs of the members that are being added.
- name: "6.2 Is the cluster free of other learners?"
  fail:
    msg: >-
      {{ 'a member that never started' if other.name == '' else other.name }} at {{ other.peer_url }} blocks the addition. If nobody else is
      adding it now: quorate run {{ 'cancel-add' if other.role == 'learner' else 'remove-member' }} -e id={{ other.id }}{{ site.inputs }}
  loop: "{{ before.members | selectattr('role', 'equalto', 'learner') | list + before.members | rejectattr('started') | list }}"
  loop_control: { loop_var: other, label: "{{ other.peer_url }}" }
  # At a joining peer URL, only a learner with the name of that node is the one being added.
  when: other.peer_url not in joining or (other.started and site.peer_urls[other.name] | default('') != other.peer_url)

# BCM starts a new member with its own list of peer URLs. etcd refuses to start if they differ from those in the cluster's member list.
- name: "6.2 Does BCM know the peer URL of every member?"
  assert:
    that: known.peer_url == site.peer_urls[known.name]
    fail_msg: >-
      etcd lists {{ known.name }} at {{ known.peer_url }}, and BCM's role says {{ site.peer_urls[known.name] }}, which is where a new member would
      look for it. If the member does not listen at BCM's URL, correct advertisepeerurls of {{ site.overlay }} in cmsh. Otherwise:
      quorate run update-peer-url -e node={{ known.name }}{{ site.inputs }}
  loop: "{{ before.members | selectattr('name', 'in', site.nodes) | list }}"
  loop_control: { loop_var: known, label: "{{ known.name }}" }
