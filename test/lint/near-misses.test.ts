// Each rule about a single task on both sides of its limit: what just avoids the finding, and what just does not.
import { describe, expect, test } from 'vitest';
import { validators } from '../../src/generated/validators.js';
import { modules } from '../../src/modules/index.ts';
import { lintTexts } from '../support/lint-world.ts';

const world = { modules: new Map(modules.map(module => [module.name, module])), validators };

/** The tasks of a play, one on each line, and the play's keywords. */
type Play = string | readonly [tasks: string, keywords: string];

interface Limit {
  readonly reported: readonly Play[];
  readonly accepted: readonly Play[];
}

const STOP = 'systemd_service: { name: etcd, state: stopped }';
const REMOVE = 'etcdctl_member: { name: node003, state: absent }';
const ADD = 'command: etcdctl member add node003 --peer-urls=https://10.141.0.3:2380';
const RSYNC = 'command: rsync -a --delete /backup/ /srv/data';
const copyOf = (src: string, dest: string, more: string): string =>
  `rsync_dir: { src: ${src}, dest: ${dest}, ${more} }`;

const LIMITS: Readonly<Record<string, Limit>> = {
  'parallel-change': {
    reported: [
      STOP,
      `${STOP}, throttle: 2`,
      `${STOP}, throttle: 0`,
      `${STOP}, run_once: false`,
      `${STOP}, when: not check_mode`,
      `${REMOVE}, delegate_to: node001`,
      'command: rm -rf /var/lib/etcd/member',
      `etcd_status: {}, register: now\n${STOP}, when: now.voters > 2`,
      [STOP, 'serial: 2'],
      [STOP, 'serial: [1, 2]'],
      [STOP, 'serial: 30%'],
      [STOP, 'strategy: free'],
      [STOP, 'expect_hosts: 3'],
      [`${STOP}, when: wanted`, 'params: { wanted: { type: boolean } }'],
    ],
    accepted: [
      `${STOP}, throttle: 1`,
      `${STOP}, run_once: true`,
      `${STOP}, delegate_to: node001`,
      `${STOP}, when: "inventory_hostname == 'node001'"`,
      `stat: { path: /etc/leaves }, register: mark\n${STOP}, when: mark.stat.exists`,
      `etcd_status: {}, register: now\nstat: { path: /x }, register: now\n${STOP}, when: now.stat.exists`,
      'systemd_service: { name: etcd, state: restarted }',
      'systemd_service: { name: etcd-exporter, state: stopped }',
      [STOP, 'serial: 1'],
      [STOP, 'serial: [1, 1]'],
      [STOP, 'expect_hosts: 1'],
    ],
  },
  'blind-retry': {
    reported: [
      `${ADD} --learner, retries: 2`,
      `${ADD} --learner, register: added, until: added.rc == 0`,
      `${ADD} --learner, retries: 2, changed_when: false`,
    ],
    accepted: [
      `${ADD} --learner`,
      `${REMOVE}, retries: 2`,
      'command: etcdctl member list, retries: 2',
      'command: systemctl stop etcd, retries: 2',
    ],
  },
  'unguarded-stop': {
    reported: ['command: ssh node002 systemctl stop etcd', 'command: pdsh -g etcd systemctl stop etcd'],
    accepted: [
      'command: systemctl stop etcd',
      'command: ssh node002 systemctl status etcd',
      'command: ssh node002 systemctl stop nginx',
    ],
  },
  'unchecked-delete': {
    reported: [
      RSYNC,
      RSYNC.replace('--delete', '--delete-after'),
      RSYNC.replace('--delete', '--del --numeric-ids'),
      `stat: { path: /elsewhere }\n${RSYNC}`,
      `${RSYNC}\nstat: { path: /backup }`,
      copyOf('/var/lib/etcd', '/cm/shared/copy', 'marker: none'),
      copyOf('/var/lib/etcd', '/cm/shared/copy', 'marker: check'),
      copyOf('/cm/shared/copy', '/var/lib/etcd', 'marker: write'),
    ],
    accepted: [
      `stat: { path: /backup }\n${RSYNC}`,
      `${RSYNC}, when: is_complete`,
      `${RSYNC} removes=/backup/member`,
      RSYNC.replace('--delete', '--delay-updates'),
      RSYNC.replace('-a', '-an'),
      RSYNC.replace('-a', '--dry-run'),
      copyOf('/var/lib/etcd', '/cm/shared/copy', 'marker: write'),
      copyOf('/var/lib/etcd', '/cm/shared/copy', 'marker: none, delete: false'),
      copyOf('/srv/one', '/srv/two', 'marker: none'),
    ],
  },
  'voter-added': {
    reported: [ADD, `${ADD} --learner=false`, `"${ADD.replace(': ', '": "').replace('node003', '{{ node }}')}"`],
    accepted: [`${ADD} --learner`, `${ADD} --learner=true`, `"${ADD.replace(': ', '": "')} {{ flags }}"`],
  },
};

async function codesOf(play: Play): Promise<readonly string[]> {
  const [tasks, keywords] = typeof play === 'string' ? [play, 'gather_facts: false'] : play;
  const lines = tasks.split('\n').map(task => `    - { ${task} }\n`);
  const text = `- hosts: etcd\n  ${keywords}\n  tasks:\n${lines.join('')}`;
  return (await lintTexts({ 'play.yml': text }, world)).map(({ code }) => code);
}

describe.each(Object.entries(LIMITS))('%s', (code, { reported, accepted }) => {
  for (const play of reported)
    test(`is reported for ${JSON.stringify(play)}`, async () => expect(await codesOf(play)).toContain(code));

  for (const play of accepted)
    test(`is not reported for ${JSON.stringify(play)}`, async () => {
      const codes = await codesOf(play);
      expect(codes.filter(one => [code, 'yaml-syntax', 'unknown-parameter'].includes(one))).toEqual([]);
    });
});
