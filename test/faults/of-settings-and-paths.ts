// The faults of a member that `status` finds by following paths, inspecting the next start, comparing members and reading logs.
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import { clientUrlOf, tlsOptions } from '../../src/lab/client.ts';
import { headOf } from '../../src/lab/head-nodes.ts';
import { mustReadRecord } from '../../src/lab/record.ts';
import { until } from '../../src/stage/by-hand.ts';
import type { LabStage } from '../support/stage/lab-stage.ts';
import { type LabFaults, UNIT } from './fault.ts';
import type { Fault, Repair } from './on-any-stage.ts';

const DATA = '/var/lib/etcd';
const SETTINGS = '/etc/etcd.env';
const DROP_INS = '/etc/systemd/system/etcd.service.d';
const RESTART = 'systemctl restart --no-block etcd';
const onSystemd = { platforms: ['systemd'], isAlone: true } as const;
const onBcm = { platforms: ['bcm'], isAlone: true } as const;

const onOne = (script: string) => (stage: LabStage, node: string) => stage.sh(node, script);
const onAll = (script: string) => (stage: LabStage) => Promise.all(stage.members.map(node => stage.sh(node, script)));

const repairing =
  (kind: FindingKind, work: Fault<LabStage>['strike']) =>
  (stage: LabStage, node: string): Repair => ({ shownAs: [kind], apply: () => work(stage, node) });

const startedBy = (line: string) =>
  onOne(String.raw`printf '#!/bin/sh\n%s\n' '${line}' > /opt/start; chmod 755 /opt/start
sed -i 's#^ExecStart=[^ ]*#ExecStart=/opt/start#' ${UNIT}; systemctl daemon-reload; ${RESTART}`);

const ownAuthority = (node: string): string => `cd /etc/ssl/etcd/ssl
new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650'
$new -keyout /root/ca.key -out ca.pem -subj /CN=etcd-ca
$new -CA ca.pem -CAkey /root/ca.key -keyout member-${node}-key.pem -out member-${node}.pem -subj /CN=${node} -addext "subjectAltName=IP:$(hostname -I)"
${RESTART}`;

/** A bind mount stands in for a second disk. */
const WITHOUT_DATA_DISK = `systemctl kill --signal KILL etcd; systemctl stop etcd
mkdir -p /srv; mv ${DATA} /srv/disk; install -d -o etcd -g etcd -m 700 ${DATA}
echo '/srv/disk ${DATA} none bind,nofail 0 0' >> /etc/fstab`;

/**
 * The check of the writes uses each member's JSON gateway, which reaches its etcd over the loopback interface. The
 * longer that interface was down, the longer the gateway takes to reconnect.
 */
async function untilGatewayAnswers(stage: LabStage, node: string): Promise<void> {
  const record = await mustReadRecord(stage.lab.paths, stage.lab.name);
  const host = record.hosts.find(({ name }) => name === node);
  const tls = tlsOptions(record, headOf(record)).flatMap(option => option.split('='));
  const curl = [
    'curl',
    '--fail',
    '--max-time',
    '2',
    ...tls,
    '--data',
    '{}',
    `${clientUrlOf(record, host)}/v3/maintenance/status`,
  ];
  await until(stage, `the gateway on ${node} answers`, async () => (await stage.exec('headnode', curl)).exitCode === 0);
}

/** Starts a client on the node that keeps sending a request to its member, and waits for its third attempt. */
const failingClient = (request: string) => async (stage: LabStage, node: string) => {
  const tls = '--cacert $ETCD_TRUSTED_CA_FILE --cert $ETCD_CERT_FILE --key $ETCD_KEY_FILE';
  const loop = `. ${SETTINGS}; tls="${tls}"; while sleep 0.3; do ${request}; echo >> /run/attempts; done`;
  await stage.sh(node, `echo '${loop}' > /run/client; systemd-run --unit=client sh /run/client`);
  const hasTried = ['grep', '-qzP', '\\n{3}', '/run/attempts'];
  await until(stage, 'the client has tried three times', async () => (await stage.exec(node, hasTried)).exitCode === 0);
};

export const ofSettingsAndPaths: LabFaults = {
  'with a closed client port, like all others': {
    ...onSystemd,
    strike: onAll('ip rule add sport 2379 prohibit'),
    advice: /can't reach etcd on node001, node002, node003: etcd listens on port 2379/,
    repair: repairing('clients-blocked', onAll('ip rule del sport 2379 prohibit')),
  },
  'behind a firewall that only its node has': {
    ...onSystemd,
    strike: onOne(`nft 'table inet site { chain in { type filter hook input priority 0; tcp dport 2379 reject; }; }'`),
    advice: /on node002, the nftables rule "inet site in tcp dport 2379 reject" is/,
    repair: repairing('clients-blocked', onOne('nft delete table inet site')),
  },
  'that connects to its peers from a second address': {
    ...onSystemd,
    strike: onOne(`ip address add 10.141.0.153/32 dev eth0
for peer in 1 3; do ip route add 10.141.0.$peer dev eth0 src 10.141.0.153; done; ${RESTART}`),
    advice: /sees the connections of node002 come from 10.141.0.153/,
    repair: repairing('path-broken', onOne('ip address del 10.141.0.153/32 dev eth0')),
  },
  'whose certificates are below a closed directory': {
    ...onSystemd,
    strike: onOne(`chown root: /etc/ssl/etcd; chmod 700 /etc/ssl/etcd; ${RESTART}`),
    advice: /its user, etcd, may not enter \/etc\/ssl\/etcd, /,
    repair: repairing('cannot-start', onOne('chmod a+x /etc/ssl/etcd')),
  },
  'that has used up the starts that systemd allows': {
    ...onSystemd,
    strike: onOne(String.raw`mkdir -p ${DROP_INS}
printf '[Unit]\nStartLimitIntervalSec=1h\nStartLimitBurst=3\n[Service]\nRestartSec=100ms\n' > ${DROP_INS}/limit.conf
systemctl daemon-reload; systemctl stop etcd; chmod 0 ${DATA}; systemctl start --no-block etcd
until journalctl -u etcd | grep -q 'repeated too quickly'; do sleep 0.1; done; journalctl --sync; chmod 700 ${DATA}`),
    advice: /^quorate run start-member -e node=node002$/m,
  },
  'whose client sends values that are too large': {
    ...onSystemd,
    strike: failingClient('yes | head -c 1700000 | etcdctl $tls --endpoints $ETCD_ADVERTISE_CLIENT_URLS put large'),
    advice: /fail on node002: .* of the kind Put ended with InvalidArgument/,
    repair: repairing('requests-fail', onOne('systemctl stop client')),
  },
  'whose client has no certificate': {
    ...onSystemd,
    strike: failingClient('curl --cacert $ETCD_TRUSTED_CA_FILE $ETCD_ADVERTISE_CLIENT_URLS/health'),
    advice: /node002 keeps logging: rejected connection.* provide a certificate/,
    repair: repairing('errors-logged', onOne('systemctl stop client')),
  },
  'whose client port another program has taken': {
    ...onSystemd,
    strike: onOne(`cp ${SETTINGS} /root/settings
sed -i 's#^ETCD_LISTEN_CLIENT_URLS=.*#ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:12379#' ${SETTINGS}
systemctl restart etcd; systemd-run --unit=front python3 -m http.server 2379
until ss -ltn | grep -q ':2379 '; do sleep 0.1; done`),
    advice: /another program has its client URL/,
    repair: repairing('clients-blocked', onOne(`systemctl stop front; cp /root/settings ${SETTINGS}`)),
  },
  'with a closed peer port': {
    ...onSystemd,
    strike: onOne('ip rule add sport 2380 prohibit; ip rule add dport 2380 prohibit'),
    advice: /^by hand: port-blocked\nconnections between node002 and .* port 2380/,
    repair: repairing('port-blocked', onOne('ip rule del sport 2380 prohibit; ip rule del dport 2380 prohibit')),
  },
  'whose loopback interface is down': {
    platforms: ['bcm', 'systemd'],
    isAlone: true,
    strike: onOne('ip link set lo down'),
    advice: /^ssh node002 ip link set lo up$/,
    recovery: untilGatewayAnswers,
  },
  'whose start waits for another unit': {
    ...onSystemd,
    strike:
      onOne(`systemd-run --no-block --unit=slow --service-type=oneshot --property=Before=etcd.service sleep infinity
systemctl stop etcd; ${RESTART}`),
    advice: /still waiting for slow.service/,
    repair: repairing('need-failed', onOne('systemctl stop slow')),
  },
  'that also has the address of another': {
    ...onSystemd,
    strike: onOne('ip address add 10.141.0.3/32 dev lo'),
    advice: /node002 has the address 10.141.0.3 too/,
    repair: repairing('path-broken', onOne('ip address del 10.141.0.3/32 dev lo')),
  },
  'with a stale hardware address for a peer': {
    ...onSystemd,
    strike: onOne('ip neighbour replace 10.141.0.3 lladdr 02:00:00:00:00:99 dev eth0 nud permanent'),
    advice: /node002 sends the packets for 10.141.0.3 to the hardware address 02:00:00:00:00:99/,
    repair: repairing('path-broken', onOne('ip neighbour flush to 10.141.0.3 nud all')),
  },
  'with a passphrase on its key': {
    ...onSystemd,
    strike: onOne(
      `. ${SETTINGS}; cp $ETCD_KEY_FILE /root/key; openssl pkey -in /root/key -aes256 -passout pass:word > $ETCD_KEY_FILE`,
    ),
    advice: /is protected by a passphrase/,
    repair: repairing('cannot-start', onOne(`. ${SETTINGS}; cat /root/key > $ETCD_KEY_FILE`)),
  },
  'whose unit would delete its data at the next start': {
    ...onSystemd,
    strike:
      onOne(String.raw`mkdir -p ${DROP_INS}; printf '[Service]\nExecStartPre=+/bin/sh -c "rm -rf ${DATA}/*"\n' > ${DROP_INS}/clean.conf
systemctl daemon-reload`),
    advice: /would not start again, because ExecStartPre in its unit deletes \/var\/lib\/etcd/,
    repair: repairing('cannot-start', onOne(`rm ${DROP_INS}/clean.conf; systemctl daemon-reload`)),
  },
  'that trusts no authority for its peers, like all others': {
    ...onSystemd,
    strike: onAll(
      `cp ${SETTINGS} /root/kept; sed -i -E '/^ETCD_PEER_(TRUSTED_CA|CLIENT_CERT)/d' ${SETTINGS}; ${RESTART}`,
    ),
    advice: /has no setting for the authority to trust/,
    repair: repairing('path-broken', onAll(`cp /root/kept ${SETTINGS}`)),
  },
  'that listens for peers on loopback only': {
    ...onSystemd,
    strike: onOne(`echo ETCD_LISTEN_PEER_URLS=https://127.0.0.1:2380 >> ${SETTINGS}; ${RESTART}`),
    advice: /nothing listens at 10.141.0.2:2380 on node002/,
    repair: repairing('path-broken', onOne(`sed -i '$d' ${SETTINGS}`)),
  },
  'with an authority of its own': {
    ...onSystemd,
    strike: (stage, node) => stage.sh(node, ownAuthority(node)),
    advice: /^ssh \w+ cat \S+ca.pem .*\nquorate run renew-certificate -e node=node002/,
  },
  'with a name that is both a flag and a variable, like all others': {
    ...onSystemd,
    strike:
      onAll(String.raw`mkdir -p ${DROP_INS}; printf '[Service]\nExecStart=\nExecStart=/usr/bin/etcd --name etcd\n' > ${DROP_INS}/vendor.conf
systemctl daemon-reload; ${RESTART}`),
    advice: /both --name and ETCD_NAME are set, the variable in \/etc\/etcd.env/,
    repair: repairing('option-wrong', onAll(`rm ${DROP_INS}/vendor.conf; systemctl daemon-reload`)),
  },
  'whose start script drops its flags': {
    ...onBcm,
    strike: startedBy('exec /cm/local/apps/etcd/current/bin/etcd'),
    advice: /runs with its defaults, because \/opt\/start has not passed on the settings/,
    repair: repairing('settings-lost', onOne(`sed -i '$s/$/ "$@"/' /opt/start; ${RESTART}`)),
  },
  'stopped, whose start script holds its settings': {
    ...onSystemd,
    async strike(stage, node) {
      await stage.sh(node, `sed -i /^EnvironmentFile/d ${UNIT}`);
      await startedBy(`set -a; . ${SETTINGS}; exec /usr/bin/etcd`)(stage, node);
      await stage.sh(node, 'systemctl start etcd; systemctl stop etcd');
    },
    advice: /^ssh node002 systemctl restart --no-block etcd/,
  },
  'whose start script waits for ever': {
    ...onSystemd,
    strike: startedBy('until [ -e /run/go ]; do sleep 1; done; exec /usr/bin/etcd'),
    advice: /runs \/opt\/start, which has not started etcd/,
    repair: repairing('etcd-stalled', onOne('touch /run/go')),
  },
  'with a space after a backslash in its unit': {
    ...onBcm,
    strike: onOne(`sed -i '/--data-dir=/s/$/ /' ${UNIT}; systemctl daemon-reload; ${RESTART}`),
    advice: /Correct the first line that systemd reports/,
    repair: repairing('settings-lost', onOne(`sed -i 's/ $//' ${UNIT}; systemctl daemon-reload`)),
  },
  'with a value that etcd rejects': {
    ...onSystemd,
    strike: onOne(`echo ETCD_HEARTBEAT_INTERVAL=100ms >> ${SETTINGS}; ${RESTART}`),
    advice: /invalid value "100ms"/,
    repair: repairing('option-wrong', onOne(`sed -i '$d' ${SETTINGS}`)),
  },
  'that has lost its settings': {
    ...onSystemd,
    strike: onOne(
      `cp ${SETTINGS} /root/kept; echo ETCD_DATA_DIR=${DATA}/default > ${SETTINGS}; systemctl restart etcd`,
    ),
    advice: /node002 has lost its settings.*\/etc\/etcd.env/,
    repair: repairing('settings-lost', onOne(`cp /root/kept ${SETTINGS}`)),
  },
  'whose log was deleted while it runs, like that of another': {
    platforms: ['bcm', 'systemd'],
    isAlone: true,
    strike: stage => Promise.all(stage.members.slice(1, 3).map(node => stage.sh(node, `rm ${DATA}/member/wal/*.wal`))),
    advice: /^quorate run remove-member -e node=node002\nquorate run remove-member -e node=node003/,
  },
  'with a malformed record in its log': {
    ...onSystemd,
    strike: onOne(String.raw`systemctl stop etcd
head -c 16 /dev/zero | tr '\0' '\377' | dd of="$(ls ${DATA}/member/wal/*.wal)" bs=1 seek=88 conv=notrunc; ${RESTART}`),
    advice: /^quorate run replace-failed-member -e node=node002/m,
  },
  'whose disk was read-only': {
    ...onSystemd,
    async strike(stage, node) {
      await stage.sh(
        node,
        `mount --bind ${DATA} ${DATA}; mount -o remount,ro,bind ${DATA}; systemctl restart etcd || systemctl stop etcd`,
      );
      await stage.sh(node, `mount -o remount,rw,bind ${DATA}`);
    },
    advice: /^quorate run start-member -e node=node002$/,
  },
  'with a small data disk that is full': {
    ...onSystemd,
    strike: onOne(`systemctl stop etcd; mv ${DATA} /root/data; mkdir ${DATA}; mount -t tmpfs -o size=150m tmpfs ${DATA}
cp -a /root/data/. ${DATA}; fallocate -l 60M ${DATA}/old.tar`),
    advice: /du -xh .* \/var\/lib\/etcd /,
    repair: repairing('disk-full', onOne(`umount ${DATA}; mv -T /root/data ${DATA}`)),
  },
  'whose data share a full disk with backups, through a bind mount': {
    ...onSystemd,
    strike:
      onOne(`systemctl stop etcd; mv ${DATA} /root/data; mkdir -p ${DATA} /srv/disk; mount -t tmpfs -o size=150m tmpfs /srv/disk
cp -a /root/data /srv/disk/etcd; mount --bind /srv/disk/etcd ${DATA}; fallocate -l 60M /srv/disk/backup.tar`),
    advice: /du -xh .* \/srv\/disk /,
    repair: repairing('disk-full', onOne(`umount ${DATA} /srv/disk; mv -T /root/data ${DATA}`)),
  },
  'that was restored alone from an older snapshot': {
    ...onSystemd,
    async strike(stage, node) {
      await stage.status();
      await stage.etcdctl(node, ['snapshot', 'save', '/root/old.db']);
      await stage.etcdctl(node, ['put', 'after', 'the snapshot']);
      await stage.lab.lab('writer', 'stop');
      const identity = `--name etcd2 --initial-cluster etcd2=${stage.peerUrl(node)} --initial-advertise-peer-urls ${stage.peerUrl(node)}`;
      await stage.sh(
        node,
        `systemctl stop etcd; mv ${DATA} /root/data; etcdctl snapshot restore /root/old.db --data-dir ${DATA} ${identity}
chown -R etcd: ${DATA}; systemctl start etcd`,
      );
    },
    advice: /^quorate run snapshot-without-quorum -e node=node00[123]$/m,
    repair: stage => ({ shownAs: ['histories-differ'], apply: () => stage.type('quorate status --accept node001') }),
  },
  'that has started without its data disk, like another': {
    ...onSystemd,
    async strike(stage) {
      const [survivor = '', ...emptied] = stage.members;
      await stage.lab.lab('writer', 'stop');
      await stage.status();
      await stage.stop(survivor);
      for (const node of emptied) await stage.sh(node, WITHOUT_DATA_DISK);
      await Promise.all(emptied.map(node => stage.sh(node, 'systemctl start etcd')));
    },
    advice: /ssh node002 mount \/var\/lib\/etcd(?![\s\S]*restore-cluster)/,
  },
};
