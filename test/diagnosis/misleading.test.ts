// Situations in which the obvious advice would be useless or harmful.

import { expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { presumedCluster } from '../../src/diagnosis/checks/presumed.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { readLog } from '../../src/facts/host/log/node-log.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';
import { settingsPrinted } from '../support/settings-printed.ts';
import { after, announced, idOf, inCertificates, inData, NODES, NOW_MS, spared, wiped } from './edits.ts';
import {
  added,
  crashedWith,
  differing,
  inspected,
  member,
  paths,
  report,
  silent,
  withAuthorityForClients,
} from './measured-cases.ts';

const statusOf = situation => statusReport(situation, {}, NOW_MS);
const since = (before, now) => ({ ...now, lastHealthy: healthyStateOf(before, NOW_MS - 3_600_000) });

test('status advises correcting members that were given another data directory, not restoring them', () => {
  const empty = after(inData(NODES, { isFounder: true, createdMs: NOW_MS - 60_000 }));
  const sightings = [{ source: 'quorate status', atMs: NOW_MS - 3_600_000, revision: 500 }];
  const moved = report(({ data }) => ({ data: { ...data, elsewhere: new Map([['/var/lib/old', data.owner]]) } }));
  const before = after(differing({ '--data-dir': '/var/lib/old' }, {}));
  const { causes, plan } = statusOf(since(before, { ...moved(empty), sightings }));
  expect(causes).toMatchObject([{ kind: 'empty-members-run', text: expect.stringContaining('still in /var/lib/old') }]);
  expect(plan).toHaveLength(1);
  const withoutRecord = statusOf({ ...moved(empty), sightings });
  expect(withoutRecord.causes).toMatchObject([{ text: expect.stringContaining('may still be in /var/lib/old') }]);
  expect(withoutRecord.plan).toHaveLength(1);
  const neverUsed = since(after(differing({ '--data-dir': '/var/lib/etcd' }, {})), moved(empty));
  expect(statusOf({ ...neverUsed, sightings }).causes.map(({ kind }) => kind)).not.toContain('empty-members-run');
});

test.each([
  ['voter', undefined],
  ['learner', { run: 'r1', playbook: 'add-member', nodes: ['node003'] }],
])('status advises fixing the error of a new %s before adding it or waiting for it again', (role, unfinishedRun) => {
  const situation = after(
    silent,
    member(() => ({ name: '', clientUrls: [], role })),
    crashedWith('mkdir /srv/wal.tmp: permission denied'),
    report(({ data }) => ({ data: { ...data, owner: undefined } })),
  );
  expect(statusOf({ ...situation, unfinishedRun }).advice).toMatchObject({
    command: null,
    reason: expect.stringContaining('wal.tmp: permission denied'),
  });
  if (role === 'voter') expect(statusOf(situation).plan).toHaveLength(1);
});

test.each([
  ['its own, as after a restore', {}, ['cannot-start', 'voter-never-started']],
  ['those of an earlier member', { memberId: 'dead' }, ['voter-never-started']],
])('the findings for a failing member that never started depend on its data, which are %s', (_, owner, kinds) => {
  const withOwner = report(({ data }) => ({ data: { ...data, owner: { ...data.owner, ...owner } } }));
  const { causes } = statusOf(
    after(
      silent,
      member(() => ({ name: '', clientUrls: [] })),
      crashedWith('it broke'),
      withOwner,
    ),
  );
  expect(causes.map(({ kind }) => kind)).toEqual(kinds);
});

test.each(['voter', 'learner'])(
  'status advises a new certificate, not a removal, for a %s that a bad certificate keeps from joining',
  role => {
    const neverStarted = member(() => ({ name: '', clientUrls: [], role }));
    const expired = inCertificates(['node003'], { validToMs: NOW_MS - 1000 });
    const { plan } = statusOf(after(silent, neverStarted, crashedWith('it broke'), expired));
    expect(plan[0].command).toBe('quorate run renew-certificate -e node=node003');
    expect(JSON.stringify(plan)).not.toMatch(/remove-member|cancel-add/);
  },
);

test('status advises only a start for a member whose host got its address late', () => {
  const lastWords = 'listen tcp 10.141.0.3:2380: bind: cannot assign requested address';
  const kindWith = addresses =>
    statusOf(
      after(
        silent,
        crashedWith(lastWords),
        report(() => ({ lastWords, addresses })),
      ),
    ).causes[0].kind;
  expect([kindWith(['10.141.0.3']), kindWith(['10.141.0.9'])]).toEqual(['etcd-stopped', 'etcd-crashes']);
});

test('status does not suspect a setting that was changed to the value that the other members have', () => {
  const now = after(report(() => ({ electionAgesMs: [0, 1000, 2000, 3000] })));
  const [{ hint }] = statusOf(since(after(differing({ CPUAffinity: '1' }, {})), now)).causes;
  expect(hint).not.toContain('CPUAffinity');
});

test('of several settings that were changed together, only one is named as the likely cause', () => {
  const timers = { '--heartbeat-interval': '1', '--election-timeout': '5' };
  const now = after(
    differing(timers, timers),
    report(() => ({ electionAgesMs: [0, 1000, 2000, 3000] })),
  );
  expect(statusOf(since(after(), now)).causes[0].hint).toMatch(
    /^Possible cause: [^;]*--heartbeat-interval is 1(?!.*Possible)/,
  );
});

test('status reports no fault for a separate client CA while the members answer', () => {
  expect(statusOf(after(withAuthorityForClients)).causes).toEqual([]);
});

test('without a quorum, members are tried at their stored URLs and not at those that they advertise', () => {
  const settings = new Map([['initial-advertise-peer-urls', 'https://node003:2380']]);
  const { nodes, cluster } = after(report(() => ({ settings })));
  expect(presumedCluster(nodes, { storedCluster: cluster }).members[2].peerUrls).toEqual(['https://10.141.0.3:2380']);
});

test.each([
  ['its own', {}, 'data-elsewhere'],
  ["an earlier member's", { memberId: 'dead' }, 'data-gone'],
])(
  "status has the right finding if another cluster's volume hides a member's directory, whose log is %s",
  (_, owner, kind) => {
    const mounted = report(({ data, unit, clockMs }) => ({
      unit: { ...unit, hasProcess: false, state: 'inactive' },
      data: {
        ...data,
        owner: { memberId: 'a', clusterId: 'b' },
        covered: { mountPoint: data.directory, writtenMs: clockMs, owner: { ...data.owner, ...owner } },
      },
    }));
    expect(statusOf(after(silent, mounted)).causes[0].kind).toBe(kind);
  },
);

test("status advises listing the members in place of a new member's discovery setting", () => {
  const host = parseSettings(settingsPrinted({ flags: ['--name=c', '--discovery-srv=etcd.test'], state: 'failed' }));
  const situation = after(
    silent,
    member(() => ({ name: '', clientUrls: [] })),
    crashedWith('cannot find local etcd member "c" in SRV records'),
    report(({ data }) => ({ host, data: { ...data, owner: undefined } })),
  );
  expect(statusOf(situation).advice.reason).toMatch(/Set --initial-cluster to \S+, and remove --discovery-srv/);
});

test('status does not advise replacing a stopped member with its own data for having logged a foreign cluster ID', () => {
  const stopped = report(({ unit }) => ({
    signs: new Set(['other-cluster']),
    unit: { ...unit, hasProcess: false, state: 'inactive' },
  }));
  expect(statusOf(after(silent, stopped)).advice.command).toBe('quorate run start-member -e node=node003');
});

test('status advises waiting for a pod whose manifest has just changed, not starting it', () => {
  const changed = report(({ unit, clockMs }) => ({
    changedMs: clockMs - 5000,
    unit: { ...unit, hasProcess: false, state: 'activating' },
  }));
  const now = after(silent, changed, differing({ 'securityContext.runAsUser': '7' }, {}));
  expect(statusOf(since(after(differing({}, {})), now)).causes.map(({ kind }) => kind)).toEqual(['etcd-starting']);
});

test('status does not advise copying the settings of failing members to the only member that serves', () => {
  const { cluster, ...situation } = after(differing({}, { '--heartbeat-interval': '1000' }));
  const members = cluster.members.map(one => (one.node === 'node003' ? one : { ...one, health: 'unhealthy' }));
  const { causes } = statusOf({ ...situation, cluster: { ...cluster, members, linearizable: false } });
  expect(causes.map(({ kind }) => kind)).not.toContain('settings-differ');
});

test('status advises another name for a new member whose name is invalid in --initial-cluster', () => {
  const host = parseSettings(settingsPrinted({ flags: ['--name=c,rack1'], state: 'failed' }));
  const situation = after(
    silent,
    member(() => ({ name: '', clientUrls: [] })),
    crashedWith('error setting up initial cluster: URL scheme must be http'),
    report(({ data }) => ({ host, data: { ...data, owner: undefined } })),
  );
  expect(statusOf(situation).advice.reason).toMatch(
    /Set --name to node003, .* Set --initial-cluster to \S*node003=https/,
  );
});

test('a start that failed while the node was examined is not taken for a stop', () => {
  const failed = report(({ unit, clockMs }) => ({
    failedMs: clockMs,
    recentFailures: 1,
    lastWords: 'it broke',
    unit: { ...unit, hasProcess: false, state: 'activating', lastExit: undefined },
  }));
  expect(statusOf(after(silent, failed)).advice).toMatchObject({
    command: null,
    reason: expect.stringContaining('it broke'),
  });
});

test.each([
  ['nothing speaks against it', {}, /^quorate run restore-cluster/, /The newest usable data are in/],
  [
    'a newer database lies beside the data directory',
    { nearbyMs: NOW_MS },
    /^$/,
    /etcd.old.*on node003.*nothing is lost/,
  ],
  ['an older database lies there', { nearbyMs: 1 }, /^quorate run restore-cluster/, /The newest usable data are in/],
  [
    'it has no keys, although the cluster had some',
    { revision: 0 },
    /^$/,
    /has no keys, but quorate status had.* find \/ /,
  ],
])(
  'if all data are gone, the advice about restoring a snapshot fits the case: %s',
  (_, { nearbyMs, revision }, command, reason) => {
    const nearbyDatabases = new Map(nearbyMs ? [['/var/lib/etcd.old/member/snap/db', nearbyMs]] : []);
    const { backups, ...situation } = after(
      wiped(...NODES),
      report(() => ({ nearbyDatabases })),
    );
    const snapshot = backups.newest ?? backups.former;
    const { advice } = statusOf({
      ...situation,
      backups: { ...backups, newest: { ...snapshot, revision: revision ?? 400 } },
      sightings: [{ source: 'quorate status', atMs: NOW_MS - 60_000, revision: 500 }],
    });
    expect(advice.command ?? '').toMatch(command);
    expect(advice.reason).toMatch(reason);
  },
);

test.each([
  ['failed', "ssh node003 'systemctl reset-failed etcd; systemctl restart --no-block etcd'", 'voter-not-joined'],
  ['activating', null, 'etcd-starting'],
])(
  'status does not advise removing a new voter whose settings were just corrected: its unit is %s',
  (state, command, kind) => {
    const members = [1, 2, 3].map(n => `node00${n}=https://10.141.0.${n}:2380`);
    const flags = ['--name=node003', `--initial-cluster=${members}`, '--initial-cluster-state=existing'];
    const corrected = report(({ data, unit, clockMs }) => ({
      host: parseSettings(settingsPrinted({ flags, state })),
      data: { ...data, owner: undefined },
      unit: { ...unit, hasProcess: false, state },
      lastFailure: 'error setting up initial cluster',
      failedMs: clockMs - 9000,
      changedMs: clockMs - 3000,
    }));
    const { causes, advice } = statusOf(
      after(
        silent,
        member(() => ({ name: '', clientUrls: [] })),
        corrected,
      ),
    );
    expect([advice.command, causes.map(cause => cause.kind)]).toEqual([command, [kind]]);
  },
);

test('the plan of status shows a step only once if two causes need it', () => {
  const failed = report(({ unit }) => ({
    unit: { ...unit, hasProcess: false, state: 'inactive', failedNeeds: ['a.mount', 'b.service'] },
  }));
  expect(renderStatus(statusOf(after(silent, failed))).match(/\d\. start what etcd needs/g)).toHaveLength(1);
});

test('under BCM, the replacement of a member announces that the others are restarted', () => {
  expect(statusOf(after(wiped('node003'))).advice.reason).toContain('BCM may then restart the other voters');
});

test('status names the recent change after which an API server rejects etcd', () => {
  const trusting = file => situation => ({
    ...situation,
    apiServers: [{ host: 'node003', isRunning: true, prefix: '/registry', options: new Map([['etcd-cafile', file]]) }],
  });
  const path = {
    user: 'api-server',
    from: 'node003',
    url: 'https://10.141.0.3:2379',
    end: 'server-rejected',
    message: '',
  };
  const now = after(trusting('/other.crt'), added({ ...path, memberId: idOf('node003') }));
  expect(statusOf(since(after(trusting('/ca.crt')), now)).advice.instead).toContain('is /other.crt, and was /ca.crt');
});

test('a new member that keeps looking up a wrong name is corrected while it runs, and no firewall is blamed', () => {
  const members = 'a=https://10.141.0.1:2380,b=https://10.141.0.2:2380,c=https://nowhere:2380';
  const host = parseSettings(settingsPrinted({ flags: ['--name=c', `--initial-cluster=${members}`] }));
  const situation = after(
    silent,
    member(() => ({ name: '', clientUrls: [] })),
    paths(({ memberId }) => memberId === idOf('node003'), { end: 'connection' }),
    report(({ data }) => ({
      host,
      data: { ...data, owner: undefined },
      complaints: ['failed to resolve URL Host: nowhere'],
    })),
  );
  expect(statusOf(situation).causes).toMatchObject([{ hint: expect.stringContaining('c=https://10.141.0.3:2380') }]);
  const [first, ...others] = situation.cluster.members;
  const cluster = { ...situation.cluster, members: [{ ...first, peerUrls: ['http://localhost:2380'] }, ...others] };
  expect(JSON.stringify(statusOf({ ...situation, cluster }).causes)).not.toContain('=http://localhost');
});

test('status advises a restore, not a wait for the second voter, if the first is registered on localhost', () => {
  const { cluster, ...rest } = after(spared('node002', 'node003'), announced('node002', 'voter'));
  const members = cluster.members.map(one => (one.name ? { ...one, peerUrls: ['http://localhost:2380'] } : one));
  // A start that fails to join leaves an empty database, which is newer than any other.
  const failedToJoin = one => ({
    ...one,
    revision: -1,
    report: {
      ...one.report,
      unit: { ...one.report.unit, hasProcess: false, state: 'failed' },
      data: { ...one.report.data, owner: undefined, writtenMs: NOW_MS + 1000 },
    },
  });
  const nodes = [rest.nodes[0], failedToJoin(after().nodes[1])];
  const { plan } = statusOf({ ...rest, nodes, cluster: { ...cluster, members } });
  expect(plan.map(({ action }) => action).join()).toContain('restore the cluster');
  expect(plan[0].command).toContain('snapshot-without-quorum -e node=node001');
});

test.each([
  ['never started', { name: '', clientUrls: [] }, ['https://10.141.0.1:2379'], ''],
  ['has served', {}, ['https://10.141.0.1:2379'], 'node003'],
  ['has no name, in a database that records no starts', { name: '', clientUrls: [] }, [], 'node003'],
])(
  'presumedCluster identifies a voter without data that %s from the stored member list',
  (_, own, clientUrls, name) => {
    const { nodes, cluster } = after(report(({ data }) => ({ data: { ...data, owner: undefined } })));
    const members = cluster.members.map(one => ({ ...one, clientUrls, ...(one.node === 'node003' && own) }));
    expect(presumedCluster(nodes, { storedCluster: { ...cluster, members } }).members[2].name).toBe(name);
  },
);

const adviceOnCrash = situation => statusOf(situation).causes.find(({ kind }) => kind === 'etcd-crashes').hint;
const failedWith = (trait, own, usual) =>
  after(silent, differing({ [trait]: own }, { [trait]: usual }), crashedWith('the reason is not known'));

test('status does not advise moving a member away from the directory that has its data', () => {
  expect(adviceOnCrash(failedWith('--data-dir', '/var/lib/etcd', '/srv/etcd'))).not.toContain('--data-dir');
});

test('status does not advise copying a setting that the only other member has just changed', () => {
  const failed = failedWith('--tls-min-version', 'TLS1.2', 'TLS1.3');
  const withOneOther = { ...failed, nodes: failed.nodes.slice(1) };
  const before = after(differing({ '--tls-min-version': 'TLS1.2' }, { '--tls-min-version': 'TLS1.2' }));
  expect(adviceOnCrash(since(before, failed))).toContain('TLS1.2 on node003');
  expect(adviceOnCrash(since(before, withOneOther))).not.toContain('TLS1.2 on node003');
});

test.each([
  [37_000, []],
  [85_000, ['etcd-unsteady']],
])(
  'a probe is suspected only if it could have failed in the %i ms for which the container ran',
  (endedAfterMs, kinds) => {
    const probe = { 'livenessProbe.initialDelaySeconds': '10', 'livenessProbe.failureThreshold': '8' };
    const ended = report(({ unit }) => ({ unit: { ...unit, endedAfterMs } }));
    expect(statusOf(after(differing(probe, probe), ended)).causes.map(({ kind }) => kind)).toEqual(kinds);
  },
);

test.each([
  [5000, ['etcd-starting']],
  [60_000, ['path-broken']],
])('the closed ports of a member that got a signal %i ms ago are a fault only if that lasts', (ageMs, kinds) => {
  const line = `${new Date(NOW_MS - ageMs).toISOString()} stderr F {"level":"info","msg":"received signal; shutting down"}`;
  const { isShuttingDown } = readLog(new Map([['shutdowns', line]]), NOW_MS, 0);
  const closed = paths(path => path.user === 'peer' && path.memberId === idOf('node003'), { end: 'connection' });
  const ending = report(({ unit, clockMs }) => ({
    isShuttingDown,
    listeners: [],
    unit: { ...unit, sinceMs: clockMs - 600_000 },
  }));
  expect(statusOf(after(silent, ending, closed)).causes.map(({ kind }) => kind)).toEqual(kinds);
});

test('a manifest that a run has moved aside and back is not named as the likely cause', () => {
  const newestFiles = new Map([
    ['/etc/kubernetes/manifests/etcd.yaml', NOW_MS],
    ['/etc/containerd/config.toml', NOW_MS - 1000],
  ]);
  const failed = after(
    silent,
    crashedWith('the reason is not known'),
    report(() => ({ newestFiles })),
  );
  expect(adviceOnCrash(since(after(), failed))).toContain('/etc/containerd/config.toml on node003 was written');
});

test('a line of /etc/hosts is named as the likely cause if etcd fails to resolve its name', () => {
  const entries = lines => report(() => ({ surroundings: { 'host-entries': lines } }));
  const failed = after(silent, crashedWith('listen tcp: lookup localhost on [::1]:53: refused'), entries([]));
  expect(adviceOnCrash(since(after(entries(['127.0.0.1 localhost'])), failed))).toMatch(
    /^Possible cause: .*localhost" is gone/,
  );
});

test('status does not simply advise starting a stopped member to which its peers have no route', () => {
  const stopped = report(({ unit }) => ({ listeners: [], unit: { ...unit, hasProcess: false, state: 'inactive' } }));
  const unrouted = paths(path => path.user === 'peer' && path.memberId === idOf('node003'), {
    end: 'connection',
    reason: 'No route to host',
  });
  expect(statusOf(after(silent, stopped, unrouted)).plan.map(({ action }) => action)).toEqual([
    'let the peers reach node003',
    'start etcd on node003',
  ]);
});

test('a stopped member to which its peers have no route is not waited for, even if the platform will start it', () => {
  const launching = report(({ unit, clockMs }) => ({
    changedMs: clockMs,
    listeners: [],
    unit: { ...unit, hasProcess: false, state: 'activating' },
  }));
  const unrouted = paths(path => path.user === 'peer' && path.memberId === idOf('node003'), {
    end: 'connection',
    reason: 'No route to host',
  });
  const changed = (...edits) => since(after(), after(silent, differing({ '--name': 'new' }, {}), launching, ...edits));
  expect(statusOf(changed()).causes).toMatchObject([{ kind: 'etcd-starting' }]);
  expect(statusOf(changed(unrouted)).causes).toMatchObject([{ kind: 'port-blocked' }]);
});

test("unmasking is advised before a restore, because the readable unit may not be the members' own", () => {
  const masked = report(({ unit, data }) => ({
    unit: { ...unit, masked: true, hasProcess: false, state: 'inactive' },
    data: { ...data, owner: undefined },
  }));
  expect(statusOf(after(silent, masked))).toMatchObject({
    causes: [{ kind: 'unit-missing' }],
    plan: [{ hint: expect.stringContaining('systemctl unmask etcd') }],
  });
});

test('client URLs on loopback do not pass as reached from another host', () => {
  const { checks } = statusOf(after(member(() => ({ clientUrls: ['https://127.0.0.1:2379'] }))));
  expect(checks).toContainEqual({
    name: 'clients',
    outcome: 'incomplete',
    text: expect.stringContaining('advertises only loopback'),
  });
});

test('status names the missing option if an API server has lost its option for encryption', () => {
  const lastError = 'failed to list *core.Secret: unable to transform key "/registry/secrets/a"';
  const apiServers = [{ host: 'node001', isRunning: true, prefix: '/registry', options: new Map(), lastError }];
  expect(statusOf({ ...after(), apiServers }).advice.reason).toMatch(
    /provider-config, which it lacks.*k8s:enc.*snap\/db/,
  );
});

test('a member with a peer certificate of its own does not differ from those that have one for both uses', () => {
  const separate = report(({ certificate }) => ({ peerCertificate: certificate }));
  const [cause] = statusOf(after(silent, crashedWith('it broke'), separate)).causes;
  expect(cause.evidence.join()).not.toContain('peer certificate');
});

test('a failing member does not make another one look closed to clients', () => {
  const fromIt = ({ user, from }) => user === 'client' && from === 'node003';
  const rejected = paths(fromIt, { end: 'client-rejected', files: {} });
  expect(statusOf(after(silent, crashedWith('it broke'), rejected)).causes).toMatchObject([{ kind: 'etcd-crashes' }]);
});

test('members that answer without a quorum have no fault tolerance', () => {
  const apart = ({ cluster, ...rest }) => ({
    ...rest,
    cluster: {
      ...cluster,
      linearizable: false,
      leaderId: undefined,
      members: cluster.members.map(one => ({ ...one, status: { ...one.status, leaderId: undefined } })),
    },
  });
  expect(renderStatus(statusOf(after(apart)))).toContain('3 voters, 0 learners; quorum 2; no quorum');
});

test('no start is advised while the supervisor keeps exiting, even if it ran for a moment', () => {
  const exiting = report(({ unit }) => ({
    unit: { ...unit, hasProcess: false, state: 'activating', isStarterCrashing: true },
  }));
  expect(statusOf(after(silent, exiting)).advice).toMatchObject({
    command: null,
    reason: expect.stringContaining('keeps exiting'),
  });
});

test('status advises reloading systemd before restarting a serving member whose unit was repaired', () => {
  const repaired = inspected('', ['--data-dir=/var/lib/etcd', '--listen-peer-urls=https://10.141.0.3:2380', '--a=b']);
  const closed = paths(({ user, memberId }) => user === 'peer' && memberId === idOf('node003'), { end: 'scheme' });
  const unread = report(({ unit }) => ({ unit: { ...unit, needsReload: true } }));
  expect(statusOf(after(repaired, closed, unread)).advice.command).toBe('ssh node003 systemctl daemon-reload');
});

test.each([
  ['open /var/lib/etcd/.touch: read-only file system', 'etcd-stopped'],
  ['listen unix etcd:1: bind: read-only file system', 'etcd-crashes'],
])('with a writable data directory, the finding follows from the last error: %s', (error, kind) => {
  const signed = report(() => ({ signs: new Set(['read-only']), lastWords: error }));
  expect(statusOf(after(silent, crashedWith(error), signed)).causes).toMatchObject([{ kind }]);
});

test('status does not report "all is well" if the members\' size limit would reject every write', () => {
  const limit = { '--max-request-bytes': '0' };
  expect(statusOf(after(differing(limit, limit))).causes).toMatchObject([
    { kind: 'requests-fail', text: expect.stringContaining('node001, node002, node003 would refuse every write') },
  ]);
});

test('status says that a reinstalled node has come back with another address, and adds no voter after the resume', () => {
  const inputs = new Map([['node', 'node003']]);
  const unfinishedRun = { run: 'r1', playbook: 'replace-online-member', nodes: ['node003'], inputs };
  const { nodes, ...situation } = after(
    silent,
    member(() => ({ node: undefined })),
  );
  const others = nodes.filter(({ name }) => name !== 'node003');
  const { causes, plan } = statusOf({ ...situation, nodes: others, spares: ['node003', 'node004'], unfinishedRun });
  expect(causes[0].text).toContain('node003 has come back from its installation without the address of its member');
  expect(plan.map(({ action }) => action)).toEqual([
    'find the host of the silent voter',
    'resume the run, or take it back',
  ]);
});
