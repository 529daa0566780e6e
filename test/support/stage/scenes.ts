// Incidents that are only recorded, because what matters in them is the first screen of `quorate status`.
import { dirname } from 'node:path';
import { execa } from 'execa';
import { etcdctl, exceedQuota } from '../../../src/stage/by-hand.ts';
import type { LabStage } from '../../../src/stage/lab/lab-stage.ts';
import { dropIn } from './lab-faults.ts';

export type Site = 'BCM 9' | 'BCM 11' | 'one member' | 'systemd' | 'kubeadm';

export interface Scene {
  readonly site: Site;
  readonly name: string;
  readonly isHealthy?: true;
  arrange(stage: LabStage): Promise<unknown>;
}

const SSL = '/etc/ssl/etcd/ssl';
export const PASSWORD = 'Quince-4711';

const onMembers = (stage: LabStage, script: (node: string) => string) =>
  Promise.all(stage.members.map(node => stage.sh(node, script(node))));

const withLogin = (node: string, script: string): string =>
  `export ETCDCTL_CACERT=${SSL}/ca.pem ETCDCTL_CERT=${SSL}/member-${node}.pem ETCDCTL_KEY=${SSL}/member-${node}-key.pem ETCDCTL_ENDPOINTS=https://127.0.0.1:2379; ${script}`;

/** Writes bytes into the newest segment of the log, `back` bytes before its end, while etcd is suspended. */
const overwriteLog = (back: number, bytes: string): string => `systemctl kill -s STOP etcd; python3 -c '
import glob
log = open(max(glob.glob("/var/lib/etcd/member/wal/*.wal")), "r+b")
end = len(log.read().rstrip(b"\\0"))
log.seek(end - ${back})
log.write(${bytes})'`;

/** The hosts have no strace, so they get that of this machine, with its libraries. */
async function delayEverySync(stage: LabStage): Promise<void> {
  const { stdout: libraries } = await execa('ldd', ['/usr/bin/strace']);
  const files = ['/usr/bin/strace', ...(libraries.match(/\/\S+/g) ?? [])];
  const loader = files.find(file => file.includes('/ld-')) ?? '';
  const { stdout: archive } = await execa('tar', ['-chf', '-', ...files], { encoding: 'base64' });
  const path = [...new Set(files.map(file => `/opt/strace${dirname(file)}`))].join(':');
  const strace = `/opt/strace${loader} --library-path ${path} /opt/strace/usr/bin/strace -f -qq -o /dev/null`;
  const delay = '-e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_enter=300ms';
  for (const node of stage.members) {
    await stage.lab.must(node, ['sh', '-c', 'mkdir /opt/strace; base64 -d | tar -x -C /opt/strace'], archive);
    await stage.sh(node, `systemd-run -q --unit=tuned ${strace} ${delay} -p "$(pgrep -ox etcd)"`);
  }
  await stage.pause(25);
}

async function renumber(stage: LabStage): Promise<void> {
  await onMembers(stage, node => {
    const last = node.at(-1);
    return `device=$(ip -o -4 address | awk '$4 ~ /^10.141.0.${last}[/]/ { print $2 }')
      ip address del 10.141.0.${last}/16 dev "$device"; ip address add 10.141.1.${last}/16 dev "$device"
      sed -i 's/10[.]141[.]0[.]/10.141.1./g' /etc/etcd.env; systemctl restart --no-block etcd`;
  });
  await stage.sh(
    'headnode',
    String.raw`for file in /etc/ansible/hosts /etc/hosts; do
      text=$(sed -E 's/10[.]141[.]0[.]([123])\b/10.141.1.\1/' $file); echo "$text" > $file
    done
    for last in 1 2 3; do ssh -o StrictHostKeyChecking=accept-new 10.141.1.$last true; done`,
  );
  await stage.pause(8);
}

/** Has the authority sign the certificate of the administrator again, with an end in the past. */
const EXPIRE_ADMIN_CERTIFICATE = `cd ${SSL}
  openssl x509 -x509toreq -copy_extensions copy -in admin-headnode.pem -signkey admin-headnode-key.pem |
  openssl x509 -req -copy_extensions copy -CA ca.pem -CAkey ca-key.pem -days 0 -out expired.crt && mv expired.crt admin-headnode.pem`;

const START_FORMER_MEMBER = `mkdir /root/former; cd /root/former; url=https://10.141.255.254:2380
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=former -CA ${SSL}/ca.pem -CAkey ${SSL}/ca-key.pem -keyout key -out cert \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:10.141.255.254
  systemd-run -q --unit=former etcd --name former --data-dir $PWD/data --initial-cluster-token former \
    --listen-peer-urls $url --initial-advertise-peer-urls $url \
    --initial-cluster former=$url,one=https://10.141.0.1:2380,two=https://10.141.0.2:2380 \
    --peer-cert-file $PWD/cert --peer-key-file $PWD/key --peer-trusted-ca-file ${SSL}/ca.pem`;

const LEAVE_PASSWORDS = `mkdir -p /etc/cron.d
  echo '0 3 * * * root etcdctl --user root:${PASSWORD} snapshot save /backup/etcd.db' > /etc/cron.d/etcd-copy
  echo ETCD_ROOT_PW=${PASSWORD} > /etc/default/etcdctl
  echo 'sshpass -p ${PASSWORD} scp /backup/etcd.db store:' > /usr/local/sbin/etcd-copy
  systemd-run -q --unit=etcd-check sh -c 'echo etcdctl --user=root:${PASSWORD} has failed; exit 1'`;

async function setQuota(stage: LabStage, bytes: number): Promise<void> {
  const setting = `ETCD_QUOTA_BACKEND_BYTES=${bytes}`;
  await onMembers(
    stage,
    () => `sed -i /QUOTA/d /etc/etcd.env; echo ${setting} >> /etc/etcd.env; systemctl restart etcd`,
  );
}

export const scenes: readonly Scene[] = [
  {
    site: 'systemd',
    name: 'the alarm stays after the quota was raised',
    async arrange(stage) {
      await setQuota(stage, 8_000_000);
      await stage.fillHistory();
      await setQuota(stage, 2 ** 32);
    },
  },
  { site: 'systemd', name: 'all nodes have new addresses', arrange: renumber },
  {
    site: 'systemd',
    name: 'a client revokes leases that have ended',
    isHealthy: true,
    async arrange(stage) {
      const client = withLogin('node001', 'while true; do etcdctl lock job true; etcdctl lease revoke 1234; done');
      await stage.lab.must('node001', ['systemd-run', '-q', '--unit=client', 'bash', '-c', client]);
      await stage.pause(10);
    },
  },
  {
    site: 'systemd',
    name: "the administrator's certificate has expired",
    isHealthy: true,
    arrange: stage => stage.sh('headnode', EXPIRE_ADMIN_CERTIFICATE),
  },
  {
    site: 'systemd',
    name: 'a power cut damages a log',
    async arrange(stage) {
      await stage.pause(8);
      await stage.sh('node003', overwriteLog(2000, 'bytes(100) + b"U" * 300'));
      for (const node of stage.members) await stage.takeAway(node);
      for (const node of stage.members) await stage.bringBack(node);
      await stage.pause(10);
    },
  },
  {
    site: 'systemd',
    name: 'the databases were deleted under all members',
    arrange: stage => onMembers(stage, () => 'rm /var/lib/etcd/member/snap/db'),
  },
  {
    site: 'systemd',
    name: 'a member of a former cluster still calls',
    async arrange(stage) {
      await stage.sh('headnode', START_FORMER_MEMBER);
      await stage.pause(15);
    },
  },
  {
    site: 'BCM 9',
    name: 'three members were restored as one, whose log is damaged',
    async arrange(stage) {
      await stage.takeAway('node002');
      await stage.takeAway('node003');
      await stage.run('snapshot-without-quorum', { node: 'node001', nodes: 'node001' });
      const [restore = 'false'] =
        /quorate run restore-cluster[^"]*/.exec(JSON.stringify((await stage.status()).fallback)) ?? [];
      await stage.type(restore);
      await etcdctl(stage, 'node001', 'put', 'after-the-snapshot', 'yes');
      await stage.status();
      await stage.sh(
        'node001',
        `${overwriteLog(100, 'b"torn" * 50')}; systemctl kill -s KILL etcd; sleep 1; systemctl start --no-block etcd`,
      );
      await stage.pause(12);
    },
  },
  {
    site: 'systemd',
    name: 'a member keeps being killed on a host whose journal hangs',
    async arrange(stage) {
      await stage.sh('node002', `systemd-run -q --unit=earlyoom sh -c 'while sleep 9; do pkill -KILL -x etcd; done'`);
      await stage.pause(30);
      await stage.writeFile('node002', '/usr/local/bin/journalctl', '#!/bin/sh\nexec sleep 60\n');
      await stage.sh('node002', 'chmod +x /usr/local/bin/journalctl');
    },
  },
  {
    site: 'systemd',
    name: 'quorate logs in with a password',
    isHealthy: true,
    async arrange(stage) {
      const users = `etcdctl user add root:${PASSWORD}; etcdctl user grant-role root root; etcdctl auth enable`;
      await stage.sh('node001', withLogin('node001', users));
      await stage.sh('headnode', `printf '[etcd:vars]\\netcdctl_password=${PASSWORD}\\n' >> /etc/ansible/hosts`);
    },
  },
  { site: 'BCM 9', name: 'history fills the quota, beside many small keys', arrange: exceedQuota },
  {
    site: 'BCM 9',
    name: 'a node is off, and another has new files with passwords',
    async arrange(stage) {
      await stage.sh('node002', LEAVE_PASSWORDS);
      await dropIn(stage, 'node002', 'site', `Environment=BACKUP_PASS=${PASSWORD} ETCD_ROOT_PW=${PASSWORD}`);
      await stage.takeAway('node003');
    },
  },
  { site: 'systemd', name: 'all disks are slow', arrange: delayEverySync },
];
