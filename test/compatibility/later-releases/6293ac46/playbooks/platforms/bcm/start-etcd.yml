# BCM runs etcd as a unit of systemd.
- import_tasks: ../systemd/start-etcd.yml
  vars: { starts_at_boot: true }
