# Deletes old values of keys from the databases of an etcd cluster, up to a revision, or those older than some minutes. Current values are not
# affected. The files don't shrink: the freed space is reused, and defragment returns it to the file system.
#
#   quorate run compact -e minutes=10
- name: Compact the history of an etcd cluster
  hosts: headnode
  expect_hosts: 1
  params:
    revision:
      description: The revision to compact to; 0 is the newest one when the run begins
      type: integer
      minimum: 0
      default: 0
    minutes:
      description: Keep the changes of the last minutes. etcd does not know when a revision was made, so the run waits that long first
      type: integer
      minimum: 0
      default: 0
    etcd_cluster:
      description: The name of the etcd cluster in BCM, which is also the name of its environment module
      type: string
      default: kube-default
  vars:
    environment_module: "etcd/{{ etcd_cluster }}"
    given: "{{ '' if etcd_cluster == 'kube-default' else ' -e etcd_cluster=' ~ etcd_cluster }}"
    newest: "{{ seen.members | map(attribute='revision') | max }}"
  tasks:
    - name: "What is the newest revision?"
      etcd_status:
        environment_module: "{{ environment_module }}"
      register: seen

    - name: "Has etcd reached that revision?"
      assert:
        that: revision <= newest | int
        fail_msg: "there is no revision {{ revision }} yet; the newest is {{ newest }}"

    - name: "Wait for the minutes whose changes are kept"
      pause:
        minutes: "{{ minutes }}"
      when: minutes > 0

    - name: "Compact the history of the keys"
      etcd_compact:
        environment_module: "{{ environment_module }}"
        revision: "{{ revision or newest }}"

    - name: "How much space do the databases use?"
      etcd_space:
        environment_module: "{{ environment_module }}"
      register: after
      # The other members still delete their history in the background.
      until: check_mode or after.members | map(attribute='in_use') | max < 1.1 * after.members | map(attribute='in_use') | min + 1048576
      retries: 10
      delay: 1
      failed_when: false

    - name: "What defragment would free"
      debug:
        msg: >-
          {{ free_mib }} MiB of the databases are unused now. {{ 'To return them to the file system: quorate run defragment' ~ given
          if after.fragmented else 'That is too little for a defragmentation' }}
      when: after is succeeded and not check_mode
      vars:
        free_mib: "{{ ((after.members | map(attribute='size') | sum - after.members | map(attribute='in_use') | sum) / 1048576) | round | int }}"
