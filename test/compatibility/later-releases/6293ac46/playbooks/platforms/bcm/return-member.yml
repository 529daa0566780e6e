# `node` leaves the trial overlay for one with the same options. BCM may restart its etcd all the same, some seconds
# after the commit.
- name: Move leadership away from {{ node }}
  etcd_move_leader: { away_from: "{{ node }}" }

- import_tasks: leave-trial-overlay.yml

- name: Wait until {{ node }} is healthy
  wait_for_member: { name: "{{ node }}", stable_for: "{{ stable_for + 10 }}", timeout: "{{ settle_timeout }}" }

- import_tasks: ../../steps/prove-options.yml
  vars: { change: "{{ checked.results | selectattr('item', 'equalto', node) | first }}" }
