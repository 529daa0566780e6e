// What it costs that the members are compared around commands of unknown effect, on a practice cluster of three members. The floor is the
// same run with an inventory that has no group `etcd`.
import { execa } from 'execa';
import { medianTimes, printHead, printRow, ratio, seconds } from './compare-times.ts';

const TASKS = 10;

const lab = (verb: string, ...words: string[]) => ['lab', verb, '--name', 'bench-guards', ...words];
const onHead = (script: string) => lab('exec', 'headnode', '--', 'sh', '-c', script);

export async function compareGuards(): Promise<void> {
  await execa('bin/quorate', lab('up', '--nodes', '3', '--members', '3'));
  try {
    const files = {
      'site.yml': `- hosts: all\n  tasks:\n${'    - shell: /root/nothing || true\n'.repeat(TASKS)}`,
      plain: 'node00[1:3]\n',
      guarded: '[etcd]\nnode00[1:3]\n',
    };
    for (const [name, input] of Object.entries(files)) await execa('bin/quorate', onHead(`cat > ${name}`), { input });
    printHead(`${TASKS} × \`shell\` on`, 'floor', 'with guards', 'added per command');
    await compare('one member', ['node001']);
    await compare('all three members', ['node001', 'node002', 'node003']);
    await execa('bin/quorate', lab('exec', 'node003', '--', 'systemctl', 'kill', '--signal=STOP', 'etcd'));
    await compare('one member, while another hangs', ['node001']);
    await compare('two members, while the third hangs', ['node001', 'node002']);
  } finally {
    await execa('bin/quorate', lab('down'));
  }
}

async function compare(title: string, hosts: readonly string[]): Promise<void> {
  const run = (inventory: string) => [
    'bin/quorate',
    ...onHead(`quorate run site.yml -i ${inventory} --limit ${hosts}`),
  ];
  const [floorMs = 0, ms = 0] = await medianTimes([run('plain'), run('guarded')]);
  printRow(title, seconds(floorMs), ratio(ms, floorMs), seconds((ms - floorMs) / TASKS / hosts.length));
}
