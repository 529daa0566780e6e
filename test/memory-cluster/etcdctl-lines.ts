// The command lines on which the in-memory etcdctl is compared with the real one. Each list begins with one new member.
// A word in capitals between braces stands for a URL, an ID or a folder, which differ between the two.

/** A line, a line with its standard input, or the moment at which the learner's process starts. */
export type Step = string | { readonly line: string; readonly input: string } | { readonly starts: 'learner' };

const inFormats = (line: string, ...more: readonly string[]): readonly string[] => [
  line,
  ...['json', ...more].map(format => `${line} -w ${format}`),
];

const IN_VAIN = 'ETCDCTL_ENDPOINTS={NOBODY} etcdctl --command-timeout 100ms';

const keys: readonly Step[] = [
  ...inFormats('etcdctl put /site/mode on'),
  { line: 'etcdctl put /site/text', input: 'two\nlines' },
  'etcdctl put -- /site/minus -1',
  ...inFormats('etcdctl get /site/mode'),
  ...inFormats('etcdctl get /nothing'),
  ...inFormats('etcdctl get /site/mode --print-value-only'),
  ...inFormats('etcdctl get --prefix /site/ --keys-only --limit 2'),
  'etcdctl get /site/mo --from-key --consistency=s',
  'etcdctl get /site/mode --rev 2 --write-out=json',
  'etcdctl get /site/mode --rev=99',
  'ETCDCTL_WRITE_OUT=json etcdctl get /site/mode',
  ...['etcdctl txn', 'etcdctl txn -w json'].flatMap(line => [
    { line, input: 'mod("/site/mode") > "0"\n\nput /a 1\nget /site/mode\ndel /site/minus\n\n\n' },
    { line, input: 'value("/site/mode") = "off"\n\nput /a 2\n\nget /a\n\n' },
  ]),
  ...inFormats('etcdctl del /a'),
  'etcdctl del --prefix /site/ -w=json',
  ...['etcdctl compact 3', 'etcdctl compaction --physical 4', 'etcdctl compact 4', 'etcdctl compact now'],
  'etcdctl get /site/mode --rev=2',
];

const leases: readonly Step[] = [
  'etcdctl lease grant 1000',
  'etcdctl lease grant 1000 -wjson',
  'etcdctl put /held on --lease={LEASE}',
  'etcdctl get /held -w json',
  ...inFormats('etcdctl lease keep-alive --once {LEASE}'),
  ...inFormats('etcdctl lease timetolive {LEASE}'),
  ...inFormats('etcdctl lease revoke {LEASE}'),
  ...inFormats('etcdctl lease timetolive {LEASE}'),
  'etcdctl lease keep-alive --once {LEASE}',
  'etcdctl lease revoke mine',
];

const roles: readonly Step[] = [
  ...inFormats('etcdctl role add writer'),
  'etcdctl role add reader -w json',
  ...inFormats('etcdctl role list'),
  ...inFormats('etcdctl role delete writer'),
];

const endpoints: readonly Step[] = [
  'etcdctl version',
  ...['status', 'health', 'hashkv'].flatMap(verb => inFormats(`etcdctl endpoint ${verb}`, 'table')),
  ...['health', 'status'].flatMap(verb => inFormats(`${IN_VAIN} endpoint ${verb}`, 'table')),
  ...['endpoint hashkv', 'defrag', 'get /a'].map(words => `${IN_VAIN} ${words}`),
  'etcdctl -w table endpoint health',
  'etcdctl defrag',
  ...inFormats('etcdctl alarm list'),
  ...inFormats('etcdctl alarm disarm'),
];

const snapshots: readonly Step[] = [
  'etcdctl snapshot save {FOLDER}/snapshot',
  'ETCDCTL_ENDPOINTS={CLIENT1},{NOBODY} etcdctl snapshot save {FOLDER}/two',
  'etcdctl snapshot save {FOLDER}/missing/snapshot',
  ...inFormats('etcdctl snapshot status {FOLDER}/snapshot', 'table'),
  'etcdctl snapshot restore {FOLDER}/snapshot --data-dir {FOLDER}/restored --name node001 --initial-cluster node001={PEER1} --initial-advertise-peer-urls {PEER1}',
];

const members: readonly Step[] = [
  ...inFormats('etcdctl member list', 'table'),
  ...inFormats('etcdctl member update {ID1} --peer-urls={PEER1}'),
  'etcdctl member add etcd2',
  'etcdctl member remove etcd2',
  'etcdctl member remove abc',
  'etcdctl member add etcd2 --learner --peer-urls={PEER2}',
  ...inFormats('etcdctl member list', 'table'),
  'etcdctl member promote {ID2}',
  { starts: 'learner' },
  // etcdctl asks a learner again for some seconds before it reports the refusal.
  ...['status', 'health'].map(verb => `etcdctl --command-timeout=60s endpoint ${verb} --cluster`),
  'etcdctl member promote {ID2}',
  "ETCDCTL_ENDPOINTS=$(etcdctl member list | awk -F ',' '{print $5}' | sed 's/\\s//' | paste -sd \",\"); etcdctl endpoint status",
  'etcdctl defrag --cluster',
  'etcdctl move-leader abc',
  'etcdctl move-leader {ID1} -w json',
  'etcdctl move-leader {ID2}',
  'etcdctl move-leader {ID1}',
  'ETCDCTL_ENDPOINTS={CLIENT1},{CLIENT2} etcdctl move-leader {ID1}',
];

const removal: readonly Step[] = [
  'etcdctl member add etcd2 --learner --peer-urls {PEER2} -w json',
  ...inFormats('etcdctl member remove {ID2}'),
];

const fullDatabase: readonly Step[] = [
  'etcdctl put /a 1',
  ...inFormats('etcdctl alarm list'),
  ...inFormats('etcdctl endpoint status'),
  ...inFormats('etcdctl endpoint health'),
  'etcdctl alarm disarm',
];

export interface Sequence {
  readonly name: string;
  readonly steps: readonly Step[];
  /** The first version of etcd that has these commands. */
  readonly since?: string;
  /** Flags of the first member. */
  readonly flags?: Readonly<Record<string, string>>;
}

export const sequences: readonly Sequence[] = [
  { name: 'one member', steps: [...keys, ...leases, ...roles, ...endpoints, ...snapshots, ...removal] },
  { name: 'a second member', steps: members },
  { name: 'a full database', steps: fullDatabase, flags: { 'quota-backend-bytes': '16384' } },
  { name: 'authentication', steps: ['etcdctl role add reader', ...inFormats('etcdctl auth status')], since: '3.5' },
];
