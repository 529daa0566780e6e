# The inputs that playbooks share. A play takes those that it names in `common_params`.
etcd_cluster:
  description: The name of the etcd cluster; needed only where a site has several
  type: string
  default: ""
overlay:
  description: The configuration overlay whose nodes run etcd; read from BCM by default
  type: string
  default: ""
learners_overlay:
  description: >-
    The configuration overlay that starts a node as a learner; by default, the name of `overlay` with -learners appended
  type: string
  default: ""
spool:
  description: etcd's data directory on the nodes; discovered by default
  type: string
  default: ""
config_dir:
  description: The directory of etcd's certificates on the nodes; discovered by default
  type: string
  default: ""
api_hosts:
  description: The hosts with an API server of Kubernetes, or `none`; discovered by default
  type: nodes
  unlisted: true
  default: []
api_manifests:
  description: >-
    How static pods of API servers get a new list of members; `edit` changes only that list, and `regenerate` has
    BCM's script write each manifest anew, which discards manual edits
  type: string
  enum: [edit, regenerate]
  default: edit
backup_dir:
  description: >-
    The directory for snapshots, on storage that is not tied to a node. Without BCM, the default is the inventory's
    `etcd_backup_dir`, or else /var/backups/etcd
  type: string
  default: /cm/shared/backup/etcd
copies_dir:
  description: The directory for copies of members, with one directory per node, on shared storage that all nodes mount
  type: string
  default: /cm/shared/etcd-backups
keep:
  description: >-
    How many of the newest snapshots of each member, and of the data directories moved aside on each node, to keep; 0
    keeps all. The last copy of any data is never deleted
  type: integer
  minimum: 0
  default: 0
stable_for:
  description: Seconds that etcd must stay healthy before and after a change; at least 6 before a member is added
  type: number
  minimum: 0
  default: 6
start_timeout:
  description: >-
    Timeout in seconds for a member to get its certificates and start. The defaults of the other timeouts do not run out
    meanwhile
  type: number
  default: 300
stall_timeout:
  description: Seconds without progress after which waiting for a learner to catch up ends
  type: number
  minimum: 1
  default: 300
stop_timeout:
  description: Timeout in seconds for a member to stop
  type: number
  default: 120
settle_timeout:
  description: Timeout in seconds for the members to be healthy again after a change
  type: number
  minimum: 1
  default: 60
join_config:
  description: >-
    Under kubeadm, the absolute path of a file on this machine with the site's own JoinConfiguration for new nodes
  type: string
  pattern: "^(/.*)?$"
  default: ""
offsite_key:
  description: >-
    The file with the private key of age that decrypts off-site copies, on the head node or else on this machine
  type: string
  default: ""
scratch_dir:
  description: The directory below which a snapshot is kept or restored while it is read
  type: string
  default: /var/tmp
unmark:
  description: Under BCM, also take the node's mark as a data node off, which otherwise stays
  type: boolean
  default: false
