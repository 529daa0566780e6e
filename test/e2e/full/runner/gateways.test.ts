// `--via clustershell` with the real clush, 4 gateways, and an sshd for each of 200 nodes.
// Each command appends a word to a counter on its node, which shows that none ran twice and none was forgotten.
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { projectRoot } from '../../../support/lab.ts';
import { type Site, siteMissing, startSite } from '../../../support/site.ts';

const NODES = 200;

/** The run waits at three gates, until the test opens them: before the second command, in it, and after it. */
const COUNT = `
- hosts: all
  tasks:
    - shell: echo one >> /run/count; echo "$SSH_CLIENT" > /run/client
    - { shell: touch ~/at.before; flock -s ~/gate.before true, delegate_to: localhost, run_once: true }
    - name: second
      shell: echo two >> /run/count; flock -s ~/gate.during true; hostname
      register: second
    - { shell: touch ~/at.after; flock -s ~/gate.after true, delegate_to: localhost, run_once: true }
    - assert: { that: second.stdout == inventory_hostname }
    - shell: echo three >> /run/count
`;

type Gate = 'before' | 'during' | 'after';

/** A shell snippet that lists the processes of a host, except for the listening sshd. */
const sessionsOf = (host: string) => `$(ip netns pids ${host} | grep -v -x -f run/${host}/sshd.pid)`;
/** A process may end by itself before its turn. */
const signal = (name: string, host: string) => `for pid in ${sessionsOf(host)}; do kill -${name} $pid || :; done`;
/** Packets to a wrong hardware address are dropped in silence. */
const setMac = (host: string, mac: string) => `
  ip neighbour change $(grep -w ${host} hosts | cut -d ' ' -f 1) lladdr ${mac} dev ${host}
  ip -netns ${host} neighbour change 10.200.255.254 lladdr ${mac} dev eth0`;

/** The shell snippets that cause and end each fault of a host. */
const faults = {
  killed: (host: string) => ({ cause: signal('KILL', host), end: ':' }),
  frozen: (host: string) => ({ cause: signal('STOP', host), end: signal('CONT', host) }),
  'cut off': (host: string) => ({ cause: setMac(host, '02:00:00:00:00:02'), end: setMac(host, '02:00:00:00:00:01') }),
};

describe.skipIf(siteMissing && process.env.CI !== 'true')(`${NODES} nodes behind 4 gateways`, () => {
  let site: Site;
  beforeAll(async () => {
    site = await startSite({ nodes: NODES, gateways: 4 });
    // A cheaper key exchange: this one machine does the handshakes of all hosts.
    writeFileSync(join(site.folder, '.ssh/config'), 'KexAlgorithms curve25519-sha256\n');
  });
  afterEach(async () => {
    await site.shell('rm -rf at.* gate.* state run/*/count run/*/quorate');
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  const until = (isTrue: () => boolean) => expect.poll(isTrue, { timeout: 300_000, interval: 100 }).toBe(true);
  const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const counters = (nodes = site.nodes) => nodes.map(node => read(site.fileOf(node, 'count')));
  const countOf = (word: string) => counters().filter(text => text.includes(word)).length;
  const expectEachOnce = (nodes = site.nodes) => expect(counters(nodes)).toEqual(nodes.map(() => 'one\ntwo\nthree\n'));

  function quorate(...words: string[]) {
    const start = ['sh', '-c', 'echo $$ > pid; exec "$@"', 'sh', join(projectRoot, 'bin/quorate'), ...words];
    const [program, ...args] = site.onHead([`QUORATE_STATE_DIR=${site.folder}/state`, ...start]);
    return execa(program, args, { stdin: 'ignore', all: true, reject: false });
  }

  function run(playbook: string, ...words: string[]) {
    writeFileSync(join(site.folder, 'site.yml'), playbook);
    return quorate('run', 'site.yml', '-i', 'inventory', '--via', 'clustershell', ...words);
  }

  const resume = async (...words: string[]) => await quorate('resume', await site.shell('ls state/runs'), ...words);

  async function outputOf(running: Promise<{ exitCode?: number; all: string }>, status = 0): Promise<string> {
    const { exitCode, all } = await running;
    expect(exitCode, all).toBe(status);
    return all;
  }

  /** Returns the function that opens the gate again. */
  async function close(gate: Gate): Promise<() => void> {
    const holder = execa('flock', [join(site.folder, `gate.${gate}`), 'sh', '-c', 'echo; cat']);
    await new Promise(resolve => holder.stdout.once('data', resolve));
    return () => holder.stdin.end();
  }

  const arrival = (gate: Gate) =>
    until(() => (gate === 'during' ? countOf('two') === NODES : existsSync(join(site.folder, `at.${gate}`))));

  test('spreads the nodes over the gateways, folds equal results, and leaves nothing behind', async () => {
    const output = await outputOf(run(COUNT));
    expectEachOnce();
    const clients = Map.groupBy(site.nodes, node => read(site.fileOf(node, 'client')).split(' ')[0]);
    expect([...clients.values()].map(nodes => nodes.length)).toEqual(Array(4).fill(NODES / 4));
    expect(output).toContain(`node001..${site.nodes.at(-1)}: assert`);
    expect(await site.shell('find run -path "*/quorate/*"')).toBe('');
  });

  test.each<[keyof typeof faults, Gate, string]>([
    ['killed', 'during', 'gw1 gw2 gw3 gw4'],
    ['frozen', 'before', 'gw4'],
    ['cut off', 'during', 'gw2'],
  ])('each command runs exactly once if gateways are %s %s a task: %s', async (fault, gate, names) => {
    const gateways = names.split(' ');
    const open = await close(gate);
    const openLast = gate === 'after' ? open : await close('after');
    const running = run(COUNT);
    await arrival(gate);
    for (const gateway of gateways) await site.shell(faults[fault](gateway).cause);
    open();
    await arrival('after');
    // A gateway that comes back delivers its old requests, which must not run.
    for (const gateway of gateways) await site.shell(faults[fault](gateway).end);
    openLast();
    const output = await outputOf(running);
    expectEachOnce();
    expect(output.match(/(?<=the gateway )\w+(?= is lost)/g)?.sort(), output).toEqual(gateways);
    for (const gateway of gateways) await site.shell(faults.killed(gateway).cause);
  });

  test('quorate is killed when only some nodes have got a command; the resume asks about a rebooted node only', async () => {
    const [openBefore, openDuring] = [await close('before'), await close('during')];
    const running = run(COUNT);
    await arrival('before');
    await site.shell(faults.frozen('gw1').cause);
    openBefore();
    await until(() => countOf('two') >= (NODES * 3) / 4);
    await site.shell(`kill -KILL $(cat pid); ${faults.killed('gw1').cause}`);
    await running;
    openDuring();
    const rebooted = site.nodes.findLast(node => counters([node])[0] === 'one\n');
    await site.shell(`rm -r run/${rebooted}/quorate`);

    const output = await outputOf(resume(), 6);
    expect(new Set(output.match(/\w+(?= must run only once)/g))).toEqual(new Set([rebooted]));
    await outputOf(resume('--repeat', 'second'));
    expectEachOnce();
  });

  test('a node that is down fails alone, and no gateway is blamed', async () => {
    await site.shell('ip rule add to 10.200.0.5 unreachable');
    const output = await outputOf(run(COUNT), 5).finally(() => site.shell('ip rule delete to 10.200.0.5 unreachable'));
    expectEachOnce(site.nodes.slice(1));
    expect(output).toMatch(/unreachable +node001/);
    expect(output).not.toContain('is lost');
  });

  test('a task ends at its time limit on all nodes', async () => {
    const open = await close('during');
    const tasks = '[{ ping: }, { shell: flock -s ~/gate.during true, timeout: 2 }]';
    const output = await outputOf(run(`- { hosts: all, tasks: ${tasks} }`), 4);
    expect(output).toContain('timed-out');
    expect(await site.shell('grep -l -x flock /proc/*/comm | wc -l'), output).toBe('0');
    open();
  });

  test.each([
    ['bytes that are no UTF-8', Buffer.of(0xff, 0xfe, 0x80, 10)],
    ['blanks and carriage returns', Buffer.from(' a \r\n\n\tb\t\rc ')],
    ['half a megabyte', randomBytes(500_000)],
  ])('copies %s to the nodes and back', async (_, bytes) => {
    writeFileSync(join(site.folder, 'sent'), bytes);
    const tasks =
      '[{ copy: src=sent dest=/run/file }, { fetch: "src=/run/file dest=back/{{ inventory_hostname }} flat=true" }]';
    await outputOf(run(`- { hosts: node00*, tasks: ${tasks} }`));
    for (const node of site.nodes.slice(0, 9))
      expect(readFileSync(join(site.folder, 'back', node)).equals(bytes), node).toBe(true);
  });

  test('without a topology, nothing is started', async () => {
    await site.shell('mv topology.conf aside');
    const output = await outputOf(run(COUNT), 3).finally(() => site.shell('mv aside topology.conf'));
    expect(output.match(/has no topology\.conf/g)).toHaveLength(1);
  });
});
