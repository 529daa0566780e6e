// `quorate test` on a user's playbook, beside lint, which reads the same playbook and runs nothing.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { medianTimes, printHead, printRow, ratio, seconds } from './compare-times.ts';

const PLAYBOOK = [
  {
    name: 'Restart the members',
    hosts: 'etcd_members',
    order: 'leader_last',
    serial: 1,
    tasks: [
      { name: 'Restart etcd', systemd_service: { name: 'etcd', state: 'restarted' } },
      { name: 'Wait until the member is stable', wait_for_member: { name: '{{ inventory_hostname }}' } },
    ],
  },
];

const testOf = (name: string, repeat: readonly string[]) => ({
  name,
  given: { members: 3 },
  run: { playbook: 'restart.yml' },
  expect: { healthy: ['node001', 'node002', 'node003'] },
  ...(repeat.length > 0 && { repeat }),
});

const SUITES = {
  '1 test': [testOf('one', [])],
  '10 tests': Array.from({ length: 10 }, (_, n) => testOf(`test ${n}`, [])),
  '1 test with a kill at each step': [testOf('one', ['kill'])],
};

export async function compareTests(scratch: string): Promise<void> {
  const [playbook, tests] = [join(scratch, 'restart.yml'), join(scratch, 'restart.test.yml')];
  writeFileSync(playbook, JSON.stringify(PLAYBOOK));
  printHead('`quorate test`', 'time', 'times that of lint');
  for (const [title, suite] of Object.entries(SUITES)) {
    writeFileSync(tests, JSON.stringify(suite));
    const [floorMs, ms] = await medianTimes(
      [
        ['bin/quorate', 'lint', playbook],
        ['bin/quorate', 'test', tests],
      ],
      3,
    );
    printRow(title, seconds(ms), ratio(ms, floorMs));
  }
}
