// Tests how `status` interprets the network, the mounts and the services around the members.
import { expect, test } from 'vitest';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { after, idOf, NOW_MS } from './edits.ts';
import { crashedWith, differing, member, paths, report, silent } from './measured-cases.ts';

const USUAL = {
  nftables: [],
  'host-entries': ['127.0.0.1 localhost'],
  services: ['cron.service'],
  mtus: ['1500 on a'],
};
const DROP = 'inet site in tcp dport 2380 drop';

/** Gives each node the usual surroundings, except for those in `odd`. */
const surrounded =
  (odd = {}) =>
  situation => ({
    ...situation,
    nodes: situation.nodes.map(node => ({
      ...node,
      report: node.report && { ...node.report, surroundings: { ...USUAL, ...odd[node.name] } },
    })),
  });

const healthy = after(differing({}, {}), surrounded());
const stored = situation =>
  parseMemory(memoryText({ ...parseMemory(''), lastHealthy: healthyStateOf(situation, NOW_MS - 60_000) })).lastHealthy;

function status(edits, lastHealthy = stored(healthy)) {
  const now = edits.reduce((situation, edit) => edit(situation), healthy);
  return statusReport({ ...now, lastHealthy: lastHealthy ?? undefined }, {}, NOW_MS);
}

const hintAfter = (...args) => status(...args).causes[0].hint;
const blocked = paths(({ user, memberId }) => user === 'peer' && memberId === idOf('node003'), { end: 'connection' });
const crashed = error => situation => crashedWith(error)(silent(situation));

test('a blocked connection is blamed on the new rule, also if that is on the calling side', () => {
  expect(hintAfter([blocked, surrounded({ node001: { nftables: [DROP] } })])).toContain(
    `on node001, the nftables rule "${DROP}" is new`,
  );
});

test('without an earlier check, a firewall rule that only one member has is named as the likely cause', () => {
  const hint = hintAfter([blocked, surrounded({ node003: { nftables: [DROP] } })], null);
  expect(hint).toContain(`on node003, the nftables rule "${DROP}" is on no other member`);
  expect(hint).toContain('To see the rules: ssh node003');
});

test('a firewall rule that all members have always had is not suspected', () => {
  const everywhere = surrounded(Object.fromEntries(healthy.nodes.map(({ name }) => [name, { nftables: [DROP] }])));
  expect(hintAfter([blocked, everywhere], stored(everywhere(healthy)))).not.toContain(DROP);
});

test('items that could not be listed, now or earlier, are not reported as changed', () => {
  const unlisted = surrounded({ node003: { services: undefined, routes: ['default via 10.141.0.9'] } });
  expect(status([crashed('it broke'), unlisted]).remarks).toEqual([]);
});

test('a changed MTU and a stopped service are each reported as one change', () => {
  const changed = surrounded({ node003: { mtus: ['500 on a'], services: [] } });
  expect(status([crashed('it broke'), changed]).remarks[0]).toMatch(
    /: the MTU "500 on a" has replaced "1500 on a"; the running unit "cron.service" is gone$/,
  );
});

test('changes of the services around a healthy cluster are not shown', () => {
  expect(status([surrounded({ node003: { services: ['at.service'] } })])).toMatchObject({ causes: [], remarks: [] });
});

test("a change of etcd's settings is suspected first, unless the error has the address of the other change", () => {
  const edits = [differing({ TasksMax: '5' }, {}), surrounded({ node003: { 'host-entries': ['10.9.9.9 localhost'] } })];
  expect(hintAfter([...edits, crashed('it broke')])).toMatch(/^Possible cause: [^"]*TasksMax[^"]*$/);
  expect(hintAfter([...edits, crashed('listen tcp 10.9.9.9:2379: bind failed')])).toMatch(
    /^Possible cause: [^.]*\/etc\/hosts/,
  );
});

test('status does not advise restarting a member that stalls after a network change', () => {
  const { advice, causes } = status([silent, surrounded({ node002: { nftables: [DROP] } })]);
  expect(causes[0].hint).toContain(`on node002, the nftables rule "${DROP}" is new`);
  expect(advice.command).toBeNull();
});

test('a changed certificate is suspected before the flags that were changed with it', () => {
  const renamed = report(({ certificate }) => ({ certificate: { ...certificate, uses: 'servers' } }));
  const before = stored(report(({ certificate }) => ({ certificate: { ...certificate, uses: 'clients' } }))(healthy));
  const edits = [differing({ '--a-b': '1' }, {}), renamed, crashed('tls: bad certificate')];
  expect(hintAfter(edits, before)).toMatch(/^Possible cause: [^;]*the use of the certificate[^;]*servers/);
});

test('status describes the file at a path only if the error mentions that path', () => {
  const namedPaths = new Map([
    ['/srv/log', 'does not exist'],
    ['/srv/other', 'is a file'],
  ]);
  const [cause] = status([crashed('open /srv/log: no such file'), report(() => ({ namedPaths }))]).causes;
  expect(cause.evidence.filter(line => line.startsWith('on '))).toEqual(['on node003, /srv/log does not exist']);
});

test('status reports no change in facts that a stored record of format 5 did not contain', () => {
  const hosts = [{ name: 'node003', traits: [['the address of localhost', '127.0.0.1']] }];
  const { lastHealthy } = parseMemory(JSON.stringify({ format: 5, lastHealthy: { atMs: NOW_MS - 60_000, hosts } }));
  expect(lastHealthy.atMs).toBe(NOW_MS - 60_000);
  expect(status([differing({}, {}), crashed('it broke')], lastHealthy).remarks).toEqual([]);
});

test('a change that is unrelated to a crash is not named as its likely cause', () => {
  const hint = hintAfter([crashed('it broke'), surrounded({ node003: { services: ['dns.service', 'cron.service'] } })]);
  expect(hint).toMatch(/^Its log has more: [^.]*$/);
});

test('status never advises returning a serving member to its former data', () => {
  const before = stored(surrounded({ node003: { 'file-systems': [] } })(healthy));
  const mounted = surrounded({ node003: { 'file-systems': ['/var/lib/etcd (ext4)'] } });
  const elections = report(() => ({
    electionAgesMs: [0, 1000, 2000, 3000],
    complaints: ['slow write to /var/lib/etcd/member'],
  }));
  const hint = hintAfter([mounted, differing({ '--data-dir': '/srv' }, {}), elections], before);
  expect(hint).not.toMatch(/mount|data-dir/);
});

test('status advises correcting a host name that resolves to another member before any replacement', () => {
  const joined = report(({ data }) => ({ data: { ...data, owner: { ...data.owner, memberId: 'f3f9' } } }));
  const named = member(() => ({ peerUrls: ['https://node003:2380'] }));
  const entries = surrounded({ node003: { 'host-entries': ['10.141.0.2 node003.cm.cluster node003'] } });
  const { advice } = status([silent, joined, named, entries]);
  expect(advice).toMatchObject({ command: null, reason: expect.stringContaining('which belongs to node002') });
});

test('a change of the network is named as the likely cause of elections', () => {
  const elections = report(() => ({ electionAgesMs: [0, 1000, 2000] }));
  expect(hintAfter([elections, surrounded({ node001: { mtus: ['9000 on a'] } })])).toMatch(/^Possible cause: .*MTU/);
});

test("a node's own line in /etc/hosts and its own data disk are not suspected", () => {
  const own = { 'host-entries': ['10.141.0.3 node003'], 'file-systems': ['/var/lib/etcd (xfs)'] };
  const edits = [surrounded({ node001: { 'file-systems': [] }, node002: { 'file-systems': [] }, node003: own })];
  expect(hintAfter([...edits, crashed('10.141.0.3:2380 failed in /var/lib/etcd/member')], null)).not.toContain('guess');
});

test('a member that cannot resolve its peers rejects their certificates too, so the name is the only cause', () => {
  const toIt = paths(({ user, memberId }) => user === 'peer' && memberId === idOf('node003'), {
    end: 'client-rejected',
  });
  const fromIt = paths(({ user, from }) => user === 'peer' && from === 'node003', { end: 'name' });
  expect(status([toIt, fromIt]).causes).toMatchObject([
    { text: expect.stringContaining('does not resolve on node003') },
  ]);
});

test('after a network change, a difference with which the member has served is not suspected', () => {
  const odd = differing({ '--peer-cert-file': '/a.pem' }, { '--peer-cert-file': '/b.pem' });
  const rejects = paths(({ user, memberId }) => user === 'peer' && memberId === idOf('node003'), {
    end: 'client-rejected',
  });
  const complains = report(() => ({ complaints: ['rejected the cert'] }));
  const lost = surrounded({ node003: { 'host-entries': [] } });
  const hint = hintAfter([odd, rejects, complains, lost], stored(odd(healthy)));
  expect(hint).toContain('/etc/hosts');
  expect(hint).not.toContain('--peer-cert-file');
  expect(hintAfter([odd, rejects], stored(odd(healthy)))).toContain('Possible cause: --peer-cert-file');
});

test('a new route is a note while all checks pass, because it may cut off clients that no check sees', () => {
  const before = stored(surrounded({ node003: { routes: [] } })(healthy));
  const routed = surrounded({ node003: { routes: ['10.141.0.4/30 dev docker0'], services: [] } });
  expect(status([routed], before).remarks).toEqual([
    expect.stringMatching(/: the route "10.141.0.4.30 dev docker0" is new$/),
  ]);
});

test('status does not advise renewing a certificate that fails because its key file has changed', () => {
  const keyIn = file => differing({ '--key-file': file }, { '--key-file': file });
  const mismatch = report(({ certificate }) => ({ certificate: { ...certificate, keyFits: false } }));
  const { causes, advice } = status(
    [keyIn('/other.key'), crashed('tls'), mismatch],
    stored(keyIn('/member.key')(healthy)),
  );
  expect(causes).toMatchObject([{ kind: 'option-wrong', hint: expect.stringContaining('was /member.key') }]);
  expect(advice.command).toBeNull();
});

test('a peer that is rejected for its source address is not blamed for its certificate', () => {
  const fromIt = paths(({ user, from }) => user === 'peer' && from === 'node003', { end: 'client-rejected' });
  const complaints = ['rejected connection: tls: "10.141.0.153" does not match any of DNSNames ["node003"]'];
  const logged = situation => ({
    ...situation,
    nodes: situation.nodes.map(node => ({ ...node, report: { ...node.report, complaints } })),
  });
  const rule = 'ip nat out snat to 10.141.0.153';
  expect(status([fromIt, logged, surrounded({ node003: { nftables: [rule] } })]).causes[0]).toMatchObject({
    text: expect.stringContaining('of node003 come from 10.141.0.153'),
    hint: expect.stringMatching(/Possible cause: [^"]*"ip nat out snat/),
  });
});
