# yaml-language-server: $schema=.schemas/test.schema.json
# Each test also checks that the quorum is kept, and that no acknowledged write is lost.
- name: restarts the leader after it has handed over
  given: { platform: [bcm, systemd], members: 3 }
  run:
    playbook: starter.yml
    inputs: { node: node001 }
  expect:
    changes: [Move leadership away from node001, Restart etcd on node001]
    healthy: [node001, node002, node003]
  repeat: [kill, voter-failure]

- name: changes nothing while another node is off
  given:
    faults:
      - node-off: node003
  run:
    playbook: starter.yml
    inputs: { node: node001 }
  expect:
    outcome: failed
    task: Check that all voters are healthy
    changes: []
