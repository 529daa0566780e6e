# Reports alarms that are still raised. An alarm that was raised before this run does not fail it. Takes `seen`, a result of etcd_status.
- name: "Report alarms that are still raised"
  debug:
    msg: >-
      {{ seen.alarms | map(attribute='alarm') | unique | join(', ') }} was raised before this run, and is still raised. Next:
      {{ 'quorate run defragment' ~ ('' if etcd_cluster == 'kube-default' else ' -e etcd_cluster=' ~ etcd_cluster)
      if seen.alarms | rejectattr('alarm', 'equalto', 'NOSPACE') | list | length == 0 else 'quorate status' }}
  when: seen.alarms | length > 0
