// A run outlasts a slow disk below its journal, and packets that are lost on the way to a host.
import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { etcdctlAt, mustRun, votersAt, whileWriting } from '../../../support/systemd-lab.ts';

/** Makes each flush of the journal take six seconds, in the program that Node loads it into. */
const SLOW_DISK = `const fs = require('node:fs');
const flush = fs.fsync;
fs.fsync = (...args) => {
  fs.writeFileSync('/root/has-flushed', '');
  setTimeout(() => flush(...args), 6000);
};
require('node:module').syncBuiltinESMExports();
`;

/** The kernel drops the head node's packets to the sshd of node003, until the entry of the set expires. */
const LOST_PACKETS = `- hosts: node003
  order: leader_last
  tasks:
    - systemd_service: { name: etcd, state: stopped }
    - command:
        cmd: nft -f -
        stdin: |
          table ip lossy {
            set hosts { type ipv4_addr; flags timeout; elements = { 10.141.0.3 timeout 50s }; }
            chain output { type filter hook output priority 0; ip daddr @hosts tcp dport 22 drop; }
          }
      delegate_to: localhost
    - pause: { seconds: 22 }
    - systemd_service: { name: etcd, state: started }
`;

describeOnLab('a run that is held up', () => {
  const lab = withChain('e2e-pauses', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '3', '--members', '3');

  test('starts a stopped member again, although ssh has lost its packets for 50 s', async () => {
    await lab.must('headnode', ['tee', 'lossy.yml'], LOST_PACKETS);
    await mustRun(lab, './lossy.yml');
    expect(await etcdctlAt(lab, 'node003', 'put', 'served-by', 'node003')).toContain('OK');
  });

  test('removes a member, although each flush of its journal takes six seconds', async () => {
    await lab.must('headnode', ['tee', '/root/slow-disk.cjs'], SLOW_DISK);
    const removal = 'NODE_OPTIONS=--require=/root/slow-disk.cjs quorate run remove-member -e node=node003 --yes';
    await whileWriting(lab, async () => succeeded(await lab.exec('headnode', ['bash', '--login', '-c', removal])));
    await lab.must('headnode', ['test', '-e', '/root/has-flushed']);
    expect(await votersAt(lab, 'node001')).toEqual(['node001', 'node002']);
  });
});
