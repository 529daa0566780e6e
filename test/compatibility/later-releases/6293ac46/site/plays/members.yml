- hosts: all
  vars:
    leftover: 1
  tasks:
    - command: etcdctl member add node002 --peer-urls=https://node002:2380
    - command: etcdctl member remove 4a336cbcb0bafdc0
    - command: mkdir /var/tmp/drill # quorate-ignore command-for-module: kept as typed
