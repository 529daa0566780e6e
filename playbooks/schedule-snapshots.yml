# Has a snapshot of an etcd cluster taken regularly and verified, and older ones deleted. The first is taken at once.
# The active head node does it or, without a head node, the host of each member. `quorate status` shows the last one,
# and says if one failed or is missing.
#
#   quorate run schedule-snapshots -e every=12
#
# Running it again changes only the inputs that are given. They are tried first, and a failure changes nothing. To send
# an encrypted copy of each snapshot off the site; while that fails, no snapshot is deleted:
#
#   quorate run schedule-snapshots -e remote=offsite:etcd -e recipient=age1… -e rclone_config=/root/rclone.conf
#
# To end the schedule; the snapshots stay:
#
#   quorate run schedule-snapshots -e every=never
#
# Snapshots are taken without quorate: by a systemd timer, a service and a shell script.
#
# The units are called `etcd-snapshot-CLUSTER`, and so is the script in /usr/local/sbin. Without a head node, a file
# `.env` beside the script has the endpoint, the paths of the certificates and any password. A snapshot is called
# `etcd-CLUSTER-YYYYMMDDhhmmss`, in UTC, and its off-site copy `SNAPSHOT-HOST.tar.gz.age`. Beside each lies an
# unencrypted file `.history` with the cluster's identity, ID and revision. If the identity or the ID changes, or the
# revision falls, all earlier copies are kept. `etcd-CLUSTER.nodes` lists the members.
#
# If the passive head node is off, add `--limit headnode`, and run the playbook again later. The schedule follows the
# members that the shipped playbooks add. Run this one again after you have added a member by other means. Without a
# head node, you must also install age and rclone on a new member, and run this playbook again to end the schedule on a
# removed one. After a boot, the service waits up to ten minutes for etcd.
- name: Schedule snapshots of an etcd cluster
  hosts: headnode,passive_headnode
  params:
    every:
      description: >-
        The hours between two snapshots, counted from midnight; `never` ends the schedule. By default as before, or 6
      type: string
      enum: ["", "1", "2", "3", "4", "6", "8", "12", "24", never]
      default: ""
    keep:
      description: >-
        How many of the newest scheduled snapshots to keep; the run asks before a lower number deletes any. Here 0
        leaves the number as it is, and a new schedule takes the site's `keep`, or 28 if that is absent or 0
      type: integer
      minimum: 0
      default: 0
    backup_dir:
      description: The directory for the snapshots. By default as before, or the one that the other playbooks use
      type: string
      default: ""
    command:
      description: >-
        A program on the hosts with the schedule that gets the path of each verified snapshot; by default the one set
        before; `none` removes it. It runs as root, and no snapshot is deleted while it fails
      type: string
      pattern: "^(/[A-Za-z0-9_./+-]+|none)?$"
      default: ""
    keep_days:
      description: Also keep the last snapshot of each of this many days. By default as before, or 0
      type: string
      default: ""
    remote:
      description: >-
        The remote of rclone, as NAME:PATH, that gets a compressed and encrypted copy of each snapshot; by default as
        before; `none` ends that. A copy may take an hour. If the remote cannot take a stream, as with OneDrive or
        Nextcloud, `backup_dir` needs room for the copy
      type: string
      default: ""
    recipient:
      description: >-
        The public key of age or ssh for which the copies are encrypted, or several with commas; by default as before
      type: string
      default: ""
    rclone_config:
      description: >-
        The absolute path of a configuration of rclone on this machine, which the hosts get; by default as before, or
        root's own on each host. The hosts get only the remotes that `remote` needs, and none of your environment, so
        set a proxy with `systemctl edit`. With the storage service Box, each host needs a token of its own
      type: string
      pattern: "^(/.*)?$"
      default: ""
    remote_keep:
      description: >-
        How many of this cluster's newest copies to keep on the remote, beside `keep_days`; 0 deletes none. The copies
        of all hosts count together. By default as before, or 0
      type: string
      default: ""
    kubernetes_files:
      description: >-
        With `true`, the copies also have the authorities, the manifests and the key for encryption at rest. Without a
        head node, this needs an API server on each member's host. By default as before, or `false`
      type: string
      enum: ["", "true", "false"]
      default: ""
  common_params: [etcd_cluster]
  vars:
    unit: etcd-snapshot-{{ plan.etcd_cluster }}
    units: /etc/systemd/system
    script: /usr/local/sbin/{{ unit }}
  tasks:
    - import_tasks: steps/check-schedule.yml

    - import_tasks: steps/apply-schedule.yml
