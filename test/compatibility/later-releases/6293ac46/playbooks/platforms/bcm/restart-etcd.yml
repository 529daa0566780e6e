# BCM runs etcd as a unit of systemd.
- import_tasks: ../systemd/restart-etcd.yml
