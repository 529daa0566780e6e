// The parts of the scenarios that a test file cannot express: checks of files and processes, and the time on a practice cluster.
import { X509Certificate } from 'node:crypto';
import { expect } from 'vitest';
import { bootOf, etcdctl, leaderNode, must, serves, statusAt } from '../../src/stage/by-hand.ts';
import { node } from '../../src/stage/stage.ts';
import { isActive } from '../support/stage/members.ts';
import type { Stage } from '../support/stage/stage.ts';
import type { Scenario } from './scenario.ts';

type Written = Omit<Scenario, 'seconds'>;
type Details = Partial<Scenario> & Pick<Scenario, 'seconds'>;

const isStopped = (stopped: string) => async (stage: Stage) => expect(await isActive(stage, stopped)).toBe(false);

const runsWith = (setting: RegExp) => async (stage: Stage) => {
  for (const one of stage.members) expect(await stage.launchOf(one)).toMatch(setting);
};

const removal = (gone: string) => ({ takes: [gone], aside: [gone], after: isStopped(gone) });

/** The old certificate is kept, unless kubeadm has replaced it. */
async function expectRenewal(stage: Stage, host: string): Promise<void> {
  if (stage.platform === 'kubeadm') {
    const renewed = new X509Certificate(await must(stage, host, 'cat', '/etc/kubernetes/pki/etcd/server.crt'));
    const nowS = Number(await must(stage, host, 'date', '+%s'));
    return expect(Date.parse(renewed.validTo) / 1000).toBeGreaterThan(nowS + 300 * 86_400);
  }
  const path = /cert[-_]file=([^\s\0]*member[^\s\0]*)/i.exec(await stage.launchOf(host))?.[1];
  await must(stage, host, 'test', '-s', `${path}${stage.platform === 'bcm' ? '.old' : '.~1~'}`);
}

/** `named` is the node that the inputs name. */
const BY_PLAYBOOK: Readonly<Record<string, (scenario: Written, named: string) => Details>> = {
  snapshot: ({ members }) => ({
    seconds: 15,
    // Each run takes new snapshots, and `keep` leaves the newest of each member.
    async after(stage) {
      const listings = await Promise.all(stage.members.map(one => must(stage, one, 'ls', stage.backupDirectory)));
      expect(new Set(listings.join('\n').match(/^etcd-.*\d$/gm)).size).toBe(members);
    },
  }),
  'restore-keys': () => ({
    seconds: 15,
    after: async stage => expect(await etcdctl(stage, node(1), 'get', 'key', '--print-value-only')).toMatch(/^3\s*$/),
  }),
  'move-leader': () => ({
    seconds: 20,
    after: async (stage, inputs) => expect(await leaderNode(stage, node(1))).not.toBe(inputs.away_from),
  }),
  'renew-certificate': (_, named) => ({
    seconds: 25,
    gap: 'elections are forced',
    after: stage => expectRenewal(stage, named),
  }),
  defragment: ({ variant }) => ({
    seconds: 30,
    withoutClient: variant === 'under the alarm NOSPACE',
    async after(stage) {
      for (const one of stage.members) expect((await statusAt(stage, one)).dbSize, one).toBeLessThan(5_000_000);
    },
  }),
  compact: () => ({
    seconds: 15,
    async after(stage, { revision }) {
      const { stderr } = await stage.etcdctl(node(1), ['get', 'key', `--rev=${Number(revision) - 1}`]);
      expect(stderr).toContain('required revision has been compacted');
    },
  }),
  'raise-quota': () => ({ seconds: 100, after: runsWith(/=4294967296/) }),
  'rolling-restart': ({ inputs }) => ({ seconds: inputs?.reboot ? 120 : 50 }),
  'set-options': () => ({ seconds: 100, after: runsWith(/snapshot[-_]count=5000/i) }),
  // The client that writes meanwhile is not one that quorate knows.
  'rotate-authority': () => ({ seconds: 90, allow: ['unknown-clients'] }),
  'update-etcd': () => ({ seconds: 60, gap: 'all voters restart' }),
  'remove-member': (_, named) => ({ seconds: 45, ...removal(named) }),
  'add-member': ({ members }, named) => ({ seconds: 80, aside: members === 1 ? [] : [named] }),
  'cancel-add': ({ members }, named) => ({ seconds: 45, aside: members === 3 ? [named] : [], after: isStopped(named) }),
  'extend-to-three': ({ members }) => (members === 5 ? { seconds: 90, aside: [node(4)] } : { seconds: 135 }),
  'replace-failed-member': () => ({ seconds: 110 }),
  'migrate-member': (_, named) => ({ seconds: 105, ...removal(named) }),
  'replace-online-member': (_, named) => ({
    seconds: 120,
    takes: [named],
    after: async (stage, { boot }) => expect(await bootOf(stage, named)).not.toBe(boot),
  }),
  'backup-member': (_, named) => ({ seconds: 50, takes: [named], after: isStopped(named) }),
  'shut-down-member': (_, named) => ({ seconds: 30, takes: [named], off: named }),
  'restore-member': () => ({ seconds: 70 }),
  'snapshot-without-quorum': (_, named) => ({
    seconds: 20,
    withoutClient: true,
    async after(stage) {
      expect(await serves(stage, named)).toBe(false);
      expect(await must(stage, named, 'ls', stage.backupDirectory)).toMatch(/^etcd-.*\d$/m);
    },
  }),
  'restore-cluster': ({ inputs, voters }) => {
    const common: Details = { seconds: 90, withoutClient: true, gap: 'all voters restart' };
    // Without despite_quorum, a second run refuses if anything was written since, even a lock.
    return inputs?.despite_quorum ? { ...common, takes: voters } : { ...common, again: 'no changes' };
  },
  'start-cluster': () => ({ seconds: 40, withoutClient: true }),
};

export function detailsOf(scenario: Written): Details {
  const { playbook, inputs, end } = scenario;
  const details = end === undefined ? BY_PLAYBOOK[playbook] : undefined;
  return details?.(scenario, String(inputs?.node ?? inputs?.from)) ?? { seconds: 20 };
}
