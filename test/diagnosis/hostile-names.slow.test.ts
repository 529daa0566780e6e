import { expect, test } from 'vitest';
import { statusReport } from '../../src/diagnosis/report.ts';
import type { Situation } from '../../src/diagnosis/situation.ts';
import { allSituations } from './situations.ts';

/** Names that a shell, cmsh or a person would misread. */
const names = [
  'node009;touch${IFS}/tmp/owned;#',
  '$(reboot)',
  '`reboot`',
  '-oProxyCommand=reboot',
  "x' -e node=node001 '",
  'node009,node001',
  'x\nquorate run wipe',
  'x; remove node001; commit',
  '\u001b]52;c;cmVib290\u0007',
  'node\u200b001',
  'node009',
];

/** Gives the first member this name, and an address that no host has. */
function withName(situation: Situation, name: string): Situation {
  const { cluster } = situation;
  const away = ['http://192.0.2.1:2380'];
  const members = cluster?.members.map((member, i) =>
    i === 0 ? { ...member, name, node: undefined, peerUrls: away, clientUrls: away } : member,
  );
  return cluster && members ? { ...situation, cluster: { ...cluster, members } } : situation;
}

test.each(names)('status never puts the member name %j into a command, whatever the fault', name => {
  for (const { situation, site, atMs } of allSituations()) {
    const { causes, plan, fallback } = statusReport(withName(situation, name), site, atMs);
    for (const { command = '', hint = '' } of [...causes, ...plan, ...(fallback?.plan ?? [])])
      expect(`${command} ${hint}`).not.toContain(name);
  }
});
