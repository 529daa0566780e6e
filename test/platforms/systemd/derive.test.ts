import { describe, expect, test } from 'vitest';
import { deriveUnit, withOptions } from '../../../src/platforms/systemd/derive.ts';
import type { HostIdentity } from '../../../src/platforms/systemd/renaming.ts';
import { settingsOf, type UnitFile, type UnitFiles } from '../../../src/platforms/systemd/unit-files.ts';

const host = (node: string, addresses: readonly string[], more: Partial<HostIdentity> = {}): HostIdentity => ({
  node,
  hostname: node,
  reachedAt: node,
  addresses,
  wanted: { name: undefined, address: undefined },
  ...more,
});
const FROM = host('kv1', ['192.168.0.5', '10.0.0.1']);
const TO = host('kv12', ['192.168.0.9', '10.0.0.12']);

function unitOf(service: string, others: Readonly<Record<string, string>> = {}): UnitFiles {
  const file = (kind: UnitFile['kind'], path: string, text: string): UnitFile => ({
    kind,
    path,
    text,
    mode: '644',
    owner: 'root:root',
  });
  const kindOf = (path: string): UnitFile['kind'] => (path.endsWith('.conf') ? 'unit' : 'environment');
  const files = Object.entries(others).map(([path, text]) =>
    file(/\.(yml|json)$/.test(path) ? 'config' : kindOf(path), path, text),
  );
  return {
    hostname: 'kv1',
    files: [file('unit', '/etc/systemd/system/etcd.service', `[Service]\n${service}\n`), ...files],
  };
}

const PEER = 'https://10.0.0.1:2380';
const CLIENT = 'https://10.0.0.1:2379';
const FLAGS = `--initial-advertise-peer-urls=${PEER} --advertise-client-urls=${CLIENT}`;

const installations: Readonly<Record<string, UnitFiles>> = {
  'flags with values after a blank, on several lines': unitOf(
    `ExecStart=/usr/local/bin/etcd \\\n  --name kv1 \\\n  --initial-advertise-peer-urls ${PEER} \\\n  --advertise-client-urls ${CLIENT} \\\n  --initial-cluster-token t \\\n  --initial-cluster kv1=${PEER} \\\n  --initial-cluster-state new`,
  ),
  'quoted flags behind a wrapper': unitOf(
    `ExecStart=/usr/bin/ionice -c2 /usr/bin/etcd "--name=kv1" --initial-cluster="kv1=${PEER}" ${FLAGS}`,
  ),
  "kubespray's environment file": unitOf('EnvironmentFile=-/etc/etcd.env\nExecStart=/usr/local/bin/etcd', {
    '/etc/etcd.env': `ETCD_NAME=etcd1\nETCD_ADVERTISE_CLIENT_URLS=${CLIENT}\nETCD_INITIAL_ADVERTISE_PEER_URLS=${PEER}\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER=etcd1=${PEER}\n`,
  }),
  "Debian's defaults, with commented examples": unitOf(
    'Environment=ETCD_NAME=%H\nEnvironmentFile=-/etc/default/%p\nExecStart=/usr/bin/etcd $DAEMON_ARGS',
    {
      '/etc/default/etcd': `# ETCD_INITIAL_CLUSTER="default=http://localhost:2380"\nETCD_ADVERTISE_CLIENT_URLS="${CLIENT}"\nETCD_INITIAL_ADVERTISE_PEER_URLS="${PEER}"`,
    },
  ),
  'flags in a variable': unitOf('EnvironmentFile=/etc/default/etcd\nExecStart=/usr/bin/etcd $DAEMON_ARGS', {
    '/etc/default/etcd': `DAEMON_ARGS="--name=kv1 ${FLAGS} --initial-cluster=kv1=${PEER}"\n`,
  }),
  'variables in a drop-in': unitOf('ExecStart=/usr/bin/etcd', {
    '/etc/systemd/system/etcd.service.d/site.conf': `[Service]\nEnvironment="ETCD_NAME=kv1" "ETCD_ADVERTISE_CLIENT_URLS=${CLIENT}"\nEnvironment="ETCD_INITIAL_ADVERTISE_PEER_URLS=${PEER}"\n`,
  }),
  'flags whose values are variables': unitOf(
    `EnvironmentFile=/etc/sysconfig/etcd\nExecStart=/usr/bin/etcd --name=\${NAME} --initial-cluster \${PEERS} --initial-advertise-peer-urls=https://\${IP}:2380 --advertise-client-urls=https://\${IP}:2379`,
    { '/etc/sysconfig/etcd': `NAME=kv1\nIP=10.0.0.1\nPEERS=kv1=${PEER}\n` },
  ),
  'a configuration file with a folded line': unitOf('ExecStart=/usr/bin/etcd --config-file=/etc/etcd/kv1.yml', {
    '/etc/etcd/kv1.yml': `# ours\nname: 'kv1'\ninitial-advertise-peer-urls: ${PEER}\nadvertise-client-urls: ${CLIENT}\ninitial-cluster: >-\n  kv1=${PEER}\nforce-new-cluster: true\n`,
  }),
  'lines that are continued in an environment file': unitOf('EnvironmentFile=/etc/etcd.env\nExecStart=/usr/bin/etcd', {
    '/etc/etcd.env': `ETCD_NAME=kv1\nETCD_INITIAL_CLUSTER=kv1=${PEER},\\\nkv2=https://10.0.0.2:2380\nETCD_ADVERTISE_CLIENT_URLS="https://\\\n10.0.0.1:2379"\nETCD_INITIAL_ADVERTISE_PEER_URLS=${PEER}\n`,
  }),
  'discovery by a variable': unitOf(
    `Environment=ETCD_DISCOVERY_SRV=example.org\nExecStart=/usr/bin/etcd --name=kv1 ${FLAGS}`,
  ),
  'discovery by flags': unitOf(
    `ExecStart=/usr/bin/etcd --name=kv1 --discovery-srv example.org \\\n "--discovery=https://d/t" ${FLAGS}`,
  ),
  'discovery in a configuration file': unitOf('ExecStart=/usr/bin/etcd --config-file=/etc/etcd.yml', {
    '/etc/etcd.yml': `name: kv1\ndiscovery-srv: example.org\ninitial-advertise-peer-urls: ${PEER}\nadvertise-client-urls: ${CLIENT}\n`,
  }),
  'a configuration file in JSON': unitOf('ExecStart=/usr/bin/etcd --config-file /etc/etcd.json', {
    '/etc/etcd.json': JSON.stringify({
      name: 'kv1',
      'initial-advertise-peer-urls': PEER,
      'advertise-client-urls': CLIENT,
    }),
  }),
};

describe.each(Object.entries(installations))('%s', (_, template) => {
  const members = `a=${PEER},kv12=https://10.0.0.12:2380`;
  const options = {
    'initial-cluster': members,
    'initial-cluster-state': 'existing',
    'quota-backend-bytes': '8589934592',
  };

  test('a new member has its own name and URLs, joins, and founds no cluster', () => {
    const settings = settingsOf(withOptions(deriveUnit(template, FROM, TO).unit, options, TO.node));
    expect(settings).toMatchObject({
      name: 'kv12',
      peerUrls: ['https://10.0.0.12:2380'],
      clientUrls: ['https://10.0.0.12:2379'],
    });
    const values = Object.fromEntries([...settings.values].map(([name, { value }]) => [name, value]));
    expect({ 'force-new-cluster': 'false', ...values }).toMatchObject({ ...options, 'force-new-cluster': 'false' });
    expect(Object.keys(values).filter(name => name.startsWith('discovery'))).toEqual([]);
  });

  test('setting an option twice changes nothing more', () => {
    const once = withOptions(template, options, FROM.node);
    expect(withOptions(once, options, FROM.node)).toEqual(once);
  });
});

describe("deriving a new member's settings from those of an existing member", () => {
  const derive = (flags: string, from = FROM, to = TO) =>
    settingsOf(deriveUnit(unitOf(`ExecStart=/usr/bin/etcd ${flags}`), from, to).unit);

  test('only whole words are replaced', () => {
    const { values } = derive(`--name=kv1 ${FLAGS} --cert-file=/pki/member-kv1.pem --cors=kv10,10.0.0.100`);
    expect(values.get('cert-file')?.value).toBe('/pki/member-kv12.pem');
    expect(values.get('cors')?.value).toBe('kv10,10.0.0.100');
  });

  test('a member called etcd does not rename the program', () => {
    expect(derive(`--name=etcd --data-dir=/var/lib/etcd ${FLAGS}`)).toMatchObject({
      name: 'kv12',
      program: '/usr/bin/etcd',
      dataDir: '/var/lib/etcd',
    });
  });

  test.each(['data', 'server', 'client', 'listen'])('a host called %s renames no option and no path', name => {
    const url = `https://${name}.example.org`;
    const paths = '--data-dir=/data/etcd --cert-file=/pki/server.crt --client-cert-auth=true';
    const flags = `--name=${name} --initial-advertise-peer-urls=${url}:2380 --listen-client-urls=${url}:2379 --initial-cluster=${name}=${url}:2380`;
    const { values } = derive(`${flags} ${paths}`, host(name, []));
    expect(Object.fromEntries([...values].map(([flag, { value }]) => [flag, value]))).toEqual({
      name: 'kv12',
      'initial-advertise-peer-urls': 'https://kv12.example.org:2380',
      'listen-client-urls': 'https://kv12.example.org:2379',
      'initial-cluster': 'kv12=https://kv12.example.org:2380',
      'data-dir': '/data/etcd',
      'cert-file': '/pki/server.crt',
      'client-cert-auth': 'true',
    });
  });

  test.each([
    ['--data-dir=%S/etcd', '/var/lib/etcd'],
    ['--data-dir=/srv/%l/%m', '/srv/kv12/0123abcd'],
    [`--data-dir=\${STATE_DIRECTORY}/main\nStateDirectory=etcd`, '/var/lib/etcd/main'],
  ])('the systemd specifier in %s is expanded', (flag, dataDir) => {
    const to = { ...TO, hostname: 'kv12.example.org', machineId: '0123abcd' };
    expect(derive(`--name=kv1 ${FLAGS} ${flag}`, FROM, to).dataDir).toBe(dataDir);
  });

  test('a specifier that only systemd knows is an error, never a directory of that name', () => {
    expect(() => derive(`--name=kv1 ${FLAGS} --data-dir=/srv/%q`)).toThrow('what systemd makes of /srv/%q on kv12');
  });

  test('no flag is added that an empty variable would keep etcd from accepting', () => {
    const unit = unitOf(`Environment=ETCD_INITIAL_CLUSTER=\nExecStart=/usr/bin/etcd ${FLAGS}`);
    expect(() => withOptions(unit, { 'initial-cluster': `kv1=${PEER}` }, 'kv1')).toThrow('cannot be set');
  });

  test('host names in URLs are replaced, and the client URL stays in its separate network', () => {
    const flags =
      '--initial-advertise-peer-urls=https://kv1.example.org:2380 --advertise-client-urls=https://192.168.0.5:2379';
    expect(derive(flags)).toMatchObject({
      peerUrls: ['https://kv12.example.org:2380'],
      clientUrls: ['https://192.168.0.9:2379'],
    });
  });

  test("a new member's IPv6 peer URL uses its address in the members' network", () => {
    const flags = '--initial-advertise-peer-urls=https://[fd00::1]:2380 --advertise-client-urls=https://[fd00::1]:2379';
    expect(derive(flags, host('kv1', ['fd00::1']), host('kv2', ['fe80::2', 'fd00::2'])).peerUrls).toEqual([
      'https://[fd00::2]:2380',
    ]);
  });

  test('a name and an address from the inventory override the derived ones', () => {
    const to = { ...TO, wanted: { name: 'etcd4', address: '172.16.0.4' } };
    expect(derive(`--name=kv1 ${FLAGS}`, FROM, to)).toMatchObject({
      name: 'etcd4',
      peerUrls: ['https://172.16.0.4:2380'],
    });
  });

  test('a URL that cannot be derived is an error, never a second member at the same address', () => {
    const flags = '--initial-advertise-peer-urls=https://first.example.org:2380';
    expect(() => derive(flags)).toThrow(/which address of kv12 corresponds to https:\/\/first.example.org:2380/);
  });
});
