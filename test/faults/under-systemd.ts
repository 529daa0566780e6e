// The faults of a whole cluster under systemd. What matters in them is the first screen of `quorate status`.
import { dirname } from 'node:path';
import { execa } from 'execa';
import type { LabStage } from '../support/stage/lab-stage.ts';
import { type LabFaults, overwriteLog, PASSWORD } from './fault.ts';

const SSL = '/etc/ssl/etcd/ssl';

const onMembers = (stage: LabStage, script: (node: string) => string) =>
  Promise.all(stage.members.map(node => stage.sh(node, script(node))));

const withLogin = (node: string, script: string): string =>
  `export ETCDCTL_CACERT=${SSL}/ca.pem ETCDCTL_CERT=${SSL}/member-${node}.pem ETCDCTL_KEY=${SSL}/member-${node}-key.pem ETCDCTL_ENDPOINTS=https://127.0.0.1:2379; ${script}`;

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
    for last in ${stage.members.map(node => node.at(-1)).join(' ')}; do ssh -o StrictHostKeyChecking=accept-new 10.141.1.$last true; done`,
  );
  await stage.pause(8);
}

/** Reissues the administrator's certificate with an expiry date in the past. */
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

async function setQuota(stage: LabStage, bytes: number): Promise<void> {
  const setting = `ETCD_QUOTA_BACKEND_BYTES=${bytes}`;
  await onMembers(
    stage,
    () => `sed -i /QUOTA/d /etc/etcd.env; echo ${setting} >> /etc/etcd.env; systemctl restart etcd`,
  );
}

export const underSystemd: LabFaults = {
  'the alarm stays after the quota was raised': {
    site: 'systemd',
    async strike(stage) {
      await setQuota(stage, 8_000_000);
      await stage.fillHistory();
      await setQuota(stage, 2 ** 32);
    },
  },
  'all nodes have new addresses': {
    site: 'systemd',
    strike: renumber,
  },
  'the only member has a new address': {
    site: 'systemd alone',
    strike: renumber,
  },
  'a client revokes leases that have ended': {
    site: 'systemd',
    isHealthy: true,
    async strike(stage) {
      const client = withLogin('node001', 'while true; do etcdctl lock job true; etcdctl lease revoke 1234; done');
      await stage.lab.must('node001', ['systemd-run', '-q', '--unit=client', 'bash', '-c', client]);
      await stage.pause(10);
    },
  },
  "the administrator's certificate has expired": {
    site: 'systemd',
    isHealthy: true,
    strike: stage => stage.sh('headnode', EXPIRE_ADMIN_CERTIFICATE),
  },
  'a power cut damages a log': {
    site: 'systemd',
    async strike(stage) {
      await stage.pause(8);
      // etcd would treat zeros as the end of its log, and start.
      await stage.sh('node003', overwriteLog(500, 'b"U" * 300'));
      for (const node of stage.members) await stage.takeAway(node);
      for (const node of stage.members) await stage.bringBack(node);
      await stage.pause(10);
    },
  },
  'the databases were deleted under all members': {
    site: 'systemd',
    strike: stage => onMembers(stage, () => 'rm /var/lib/etcd/member/snap/db'),
  },
  'a member of a former cluster still calls': {
    site: 'systemd',
    async strike(stage) {
      await stage.sh('headnode', START_FORMER_MEMBER);
      await stage.pause(15);
    },
  },
  'a member keeps being killed on a host whose journal hangs': {
    site: 'systemd',
    async strike(stage) {
      await stage.sh('node002', `systemd-run -q --unit=earlyoom sh -c 'while sleep 9; do pkill -KILL -x etcd; done'`);
      await stage.pause(30);
      await stage.writeFile('node002', '/usr/local/bin/journalctl', '#!/bin/sh\nexec sleep 60\n');
      await stage.sh('node002', 'chmod +x /usr/local/bin/journalctl');
    },
  },
  'quorate logs in with a password': {
    site: 'systemd',
    isHealthy: true,
    async strike(stage) {
      const users = `etcdctl user add root:${PASSWORD}; etcdctl user grant-role root root; etcdctl auth enable`;
      await stage.sh('node001', withLogin('node001', users));
      await stage.sh('headnode', `printf '[etcd:vars]\\netcdctl_password=${PASSWORD}\\n' >> /etc/ansible/hosts`);
    },
  },
  'all disks are slow': {
    site: 'systemd',
    strike: delayEverySync,
  },
};
