// The words in the paths and names that are the same at every site. Anonymizing keeps them, and replaces all others, so a
// word that is missing here only makes a report harder to read.

const LINUX = `
  all allhosts allnodes allrouters apt arp bak bash become bin bind boot cache cert certs cgroup chrony chronyc
  chronyd conf config conntrack core count cpu cron crond crt curl daemon date dbus dev device disable disk docker
  domain dpkg earlyoom env etc eth example exec false file filter firewalld found fstab gnu home host hosts http
  https ignore ini input ipv journal journald json keepalive kernel key kill known lib limit limits linux local
  localdomain localhost localnet lock log logind loopback lost machine map max mcastprefix media memory mnt mount
  multi name net netfilter network networkd new nobody nohang none nonlocal null old online oomd open openssl opt
  output overcommit override path pem pid port ports private proc pub python range reserved resolv resolved retries
  rmem root rpm rsync run sbin scope service share sleep slice sock socket somaxconn spool srv ssh sshd ssl sudo sys
  sysconfig sysctl system systemctl systemd target tcp time timer timesyncd tls tmp touch true tuned txt udp unix
  user usr var wmem yaml yes yml`;

const FIREWALLS = `
  accept bytes comment counter daddr dport dports drop established forward icmp inet mangle meta multiport nat out
  packets policy postrouting prerouting raw reject related reset return saddr sport sports state unreachable with`;

const ETCD = `
  addrconn alarm api aside auth backup backups bbolt bolt broken client clientv cluster copy createtransport current
  data debug default develop docs doctor etcd etcdca etcdctl etcdserver etcdserverpb etcdutl events grpc health
  identity learners lease maintenance marker member memberlist members metrics mvcc node peer processunaryrpc put
  quorate raft rafthttp replaced restored server snap snapshot snapshots status stopped stream the trial txn version
  wal watch`;

const KUBERNETES = `
  admin apiserver available beta certificates clusterrolebindings clusterroles configmaps containerd containerport
  controller critical deployments endpoints extra failurethreshold flags front group healthz hostpath httpget image
  initialdelayseconds instance jobs kube kubeadm kubeca kubectl kubelet kubernetes leases limitranges livenessprobe
  livez manager manifests master masterleases masters minions namespaces nodefs overlayfs periodseconds
  persistentvolumeclaims pki pods probe protocol proxy readinessprobe readyz registry remote requests resources
  roles runtime scheduler scheme seccompprofile secrets securitycontext services snapshotter startupprobe super svc
  timeoutseconds type worker`;

const BCM = `
  apps bootif cmd cmsh externalnet hostname images internalnet manage modulefiles release scripts shared`;

const WORDS: ReadonlySet<string> = new Set([LINUX, FIREWALLS, ETCD, KUBERNETES, BCM].join('').trim().split(/\s+/));

export const isStandardWord = (word: string): boolean => WORDS.has(word.toLowerCase());
