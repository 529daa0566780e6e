import { expect, test } from 'vitest';
import { findBlockingRule } from '../../src/diagnosis/paths/firewall.ts';

const DROP = 'inet filter input policy drop';
const node = (name: string, nftables: readonly string[]) => ({ name, report: { surroundings: { nftables } } });

test.each([
  ['the target rejects the port', [], ['inet filter input tcp dport { 2379, 2380 } reject'], 'target'],
  ['the source drops the port', ['inet filter output tcp dport 2380 drop'], [DROP], 'source'],
  ['only the source admits the port', [DROP, 'inet filter input tcp dport 2380 accept'], [DROP], 'target'],
  ['firewalld rejects the rest', [], ['inet firewalld filter_INPUT reject with icmpx admin-prohibited'], 'target'],
  ['iptables drops the rest', [], ['-t filter -P INPUT DROP'], 'target'],
  ['the target admits the port', [], [DROP, 'inet filter input tcp dport 2379-2380 accept'], undefined],
  [
    'the rules are about other traffic',
    [DROP],
    ['-t filter -P FORWARD DROP', 'ip a input tcp dport 23 drop'],
    undefined,
  ],
])('the blocking rule is attributed correctly if %s', (_, ofSource, ofTarget, host) => {
  const path = { url: 'https://10.141.0.2:2380' };
  expect(findBlockingRule(path, node('source', ofSource), node('target', ofTarget))?.host).toBe(host);
});
