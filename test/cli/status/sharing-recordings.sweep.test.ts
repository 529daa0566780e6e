// Status recordings are shared with other people. An anonymized one must contain none of the site's names, and a forged
// one must not inject anything into the commands that `status --from` advises.
import { expect, test } from 'vitest';
import { replayText } from '../../../src/cli/status/recordings.ts';
import { anonymizeRecording } from '../../../src/diagnosis/recording/anonymize.ts';
import { recordingNames, recordingText, reportOfText } from '../../diagnosis/recordings.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';

const BASE_RECORDING = recordingText('a member with a masked unit');
const stride = sweepSize({ ci: 6, wide: 1, exhaustive: 1 });
const SAMPLED_RECORDINGS = recordingNames().filter((_, index) => index % stride === 0);

const anonymizeText = (text: string): string => anonymizeRecording(text, []);
const findingKinds = (text: string) => reportOfText(text).causes.map(({ kind }) => kind);
/** Returns the first few occurrences of the marker "zq", with some context for the failure message. */
const markersIn = (text: string) => [...new Set(text.match(/.{0,30}zq.{0,20}/gi))].slice(0, 5);

/**
 * Replaces the practice cluster's names with ones that a real site might use. Every such word contains the marker "zq",
 * so a marker that survives anonymizing is a leak.
 */
const MARKED_NAMES: readonly [RegExp, string][] = [
  [/CN=etcd(?: CA|-ca)/g, 'O=Zqfirm Zqåland, CN=Zqissuing CA'],
  [/"subject":"/g, '$&OU=zqteam zqnorth, emailAddress=zqops@zqmail.test, '],
  [/"names":\[(?=")/g, '$&"*.zqpay.zqwild.test","etcd.zqprod.zqcorp.com","3zq-kv.zqdigit.com","kv1.zqshort","allzq1",'],
  [/node00/g, 'zqhost0'],
  [/headnode/g, 'zqhead'],
  [/\betcd([1-5])\b/g, 'zqmember$1'],
  [/cm\.cluster/g, 'zqdomain'],
  [/kube-default-etcd/g, 'zqoverlay'],
  [/kube-default/g, 'zqcluster'],
  [/\/var\/lib\/etcd/g, '/zqdisk/zqdata'],
  [/\/etc\/ssl\/etcd/g, '/etc/zqtls'],
  [/\/backups?\//g, '/zqbackups/'],
  [/\/registry\//g, '/registry/zqspace/'],
  [/(dbus|slow)\.service/g, 'zq$1.service'],
  [/site\.conf/g, 'zqdropin.conf'],
  [/inet site/g, 'inet zqtable'],
  [/\beth0/g, 'zqnet0'],
  [/(owner |"user":"|"User",")etcd\b(?!ctl)/g, '$1zquser'],
  [/"(bash|python3|filling)"/g, '"zq$1"'],
  [/"site":\{/g, '$&"inventory":"zqinventory","login":["--user","zqadmin"],'],
  [/"otherClusters":\{"value":\[/g, '$&"zqother"'],
];

const withMarkers = (text: string): string =>
  MARKED_NAMES.reduce((marked, [pattern, replacement]) => marked.replace(pattern, replacement), text);

test.each(SAMPLED_RECORDINGS)(
  'anonymizing the recording "%s" removes all site-specific names, and keeps the findings',
  name => {
    const marked = withMarkers(recordingText(name));
    expect(markersIn(marked)).not.toEqual([]);
    const text = anonymizeText(marked);
    expect(markersIn(text)).toEqual([]);
    expect(findingKinds(text)).toEqual(findingKinds(marked));
  },
);

fixedTest.each(['bcm', 'systemd', 'voter', 'healthy', 'masked', 'listen', 'quorate'])(
  'anonymizing a host that is named like the keyword %s does not change the checks or findings',
  host => {
    const text = anonymizeText(BASE_RECORDING.replaceAll('node001', host));
    expect(reportOfText(text).checks.map(({ outcome }) => outcome)).toEqual(
      reportOfText(BASE_RECORDING).checks.map(({ outcome }) => outcome),
    );
    expect(findingKinds(text)).toEqual(findingKinds(BASE_RECORDING));
    expect(text).toContain('"listen-peer-urls"');
  },
);

fixedTest.each([
  'node002; device; list',
  'node002 node003',
  'node002,node003',
  'node001..node003',
  '-v',
  'node002\\n',
  '$(id)',
])('a recording with the host name %j is refused', name => {
  expect(replayText(BASE_RECORDING.replaceAll('"node002"', `"${name}"`))).toEqual({
    why: expect.stringContaining('cannot be the name of a host'),
  });
});

fixedTest.each(['kv_2.example.org', '10.0.0.2', 'fd00::2', 'nœud2'])(
  'a recording with the host name %j is accepted',
  name => {
    expect(findingKinds(BASE_RECORDING.replaceAll('"node002"', `"${name}"`))).toContain('unit-masked');
  },
);

test.each(SAMPLED_RECORDINGS)('no forged value in the recording "%s" can inject text into an advised command', name => {
  const text = recordingText(name);
  const advisedCommands = ({ plan }: ReturnType<typeof reportOfText>): string =>
    plan.flatMap(({ command, hint }) => [command, hint?.match(/\b(ssh|cmsh:?|quorate) .*/)?.[0]]).join(' ');
  const words = new Set(advisedCommands(reportOfText(text)).match(/[\w./-]{2,}/g));
  // Appends "; zq" in the recording to each word of the advice in turn. It must never reach a command.
  const injectable = [...words].filter(word => {
    const forged = text.replaceAll(`"${word}"`, `"${word}; zq"`).replaceAll(`"pid":${word},`, `"pid":"${word}; zq",`);
    const replay = forged === text ? undefined : replayText(forged);
    return replay && 'value' in replay && advisedCommands(replay.value.report).includes('; zq');
  });
  expect(injectable).toEqual([]);
});

// A recording stores a Map in this form.
const inputs = { $map: [['api_hosts', 'zqone,zqtwo']] };

fixedTest.each([
  ['lock', { run: '20300101-000000-zqplay-a843', who: 'zqadmin on zqdesk', sinceMs: 1, process: '1' }],
  ['unfinishedRun', { run: '20300101-000000-zqplay-a843', playbook: 'zqplay', nodes: ['zqnode'] }],
  ['failedRun', { playbook: 'add-member', inputs, allow: [], why: 'zqone does not answer' }],
  ['exposedKeys', ['/srv/zqfirm zqbackups/keys']],
  ['platformProblem', 'no route to zqhead.zqcorp.org, ask zqops@zqcorp.org'],
  ['lastHealthy', { atMs: 1, hosts: [{ name: 'node001', traits: [['Environment=ZQFIRM_ZONE', 'zqnorth']] }] }],
])('anonymizing removes all site-specific names from the fact %s', (fact, value) => {
  const file = JSON.parse(BASE_RECORDING);
  file.cluster[fact] = { value };
  const text = anonymizeText(JSON.stringify(file));
  expect(markersIn(text)).toEqual([]);
  expect(replayText(text)).toHaveProperty('value');
});
