// Compares all facts with those that the real Ansible's `setup` reports about the same host.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { factsOfAnsible } from '../../../../src/modules/hosts/facts/facts-schema.ts';
import { ANSIBLE_PLAYBOOK } from '../../../support/ansible-site.ts';
import { describeOnLab, projectRoot, withLab } from '../../../support/lab.ts';
import { accessLab, inventoryLine, type LabAccess } from '../../../support/lab-access.ts';

const PLAYBOOK = `- hosts: node001
  gather_facts: true
  tasks:
    - copy: { content: "{{ ansible_facts | to_json }}", dest: "{{ playbook_dir }}/facts.json", mode: "0600" }
      delegate_to: localhost
`;

/**
 * Ansible reads the interfaces from /sys, where a host of the practice cluster sees those of this machine. It also takes
 * the number in BCM's release file for the version of Debian, on which no real BCM runs.
 */
const ORDINARY_HOST = `
mount -t sysfs sysfs /mnt
for folder in class/net devices/virtual/net; do mount --bind /mnt/$folder /sys/$folder; done
umount /mnt
rm /etc/cm-release
`;

/** Names, addresses and routes as sites have them. */
const SITE = String.raw`
printf '127.0.0.1 localhost\n10.141.0.1 node001 node001.eth.cluster\n' > /etc/hosts
printf '; generated\nsearch old.cluster\nsearch cm.cluster ib.cluster\nnameserver 10.141.255.254\noptions ndots:2 rotate\n' > /etc/resolv.conf
ip address add 10.141.0.101/16 dev eth0
ip address add 10.148.0.1/24 brd + dev eth0 label eth0:ipmi
ip address add 10.9.9.9/32 dev lo
ip link add br-data type bridge
ip link add port0 type veth peer name port1
ip link set port0 master br-data up
ip address add 10.149.0.1/24 dev br-data
ip address add 10.150.0.1/24 dev br-data
ip link set br-data up
ip route replace default via 10.141.255.254 src 10.141.0.101
`;

/** The fact `python` describes `python3`. Ansible would choose the newest `python3.N`, and report that name. */
const SAME_PYTHON = 'ansible_python_interpreter=/usr/bin/python3';

/** These change from one moment to the next, so only their types are compared. */
const CHANGING = /^(date_time(?!\.tz)|uptime_seconds|loadavg|memfree_mb|memory_mb|mounts\.\d+\.\w+_(available|used))\b/;
/** These describe how Ansible has run, and not the host. */
const OF_THE_TOOL =
  /^(env\.(?!HOME$|USER$|LOGNAME$|SHELL$)|_ansible|gather_subset|module_setup|discovered_interpreter_python)/;
/** Ansible takes the order of these from a directory listing. */
const UNORDERED = /^(interfaces|all_ipv[46]_addresses)$/;

/** Returns each value by its path. */
function flattened(value: unknown, path: readonly string[] = []): [string, unknown][] {
  const name = path.join('.');
  if (OF_THE_TOOL.test(name) || factsOfAnsible.includes(name)) return [];
  if (UNORDERED.test(name) && Array.isArray(value)) return [[name, value.toSorted()]];
  const parts = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (parts.length > 0) return parts.flatMap(([key, inner]) => flattened(inner, [...path, key]));
  return [[name, CHANGING.test(name) ? typeof value : value]];
}

describeOnLab("the facts equal those of Ansible's `setup`", () => {
  const lab = withLab('e2e-facts', '--nodes', '1');
  let folder = '';
  let access: LabAccess;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'quorate-facts-'));
    access = await accessLab(lab.name, folder);
    await writeFile(join(folder, 'site.yml'), PLAYBOOK);
    await writeFile(join(folder, 'hosts'), inventoryLine('node001'));
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  async function factsFrom(...command: readonly string[]) {
    const [program = '', ...args] = [...access.inNetwork, ...command, 'site.yml', '-i', 'hosts'];
    const env = { PATH: access.PATH, HOME: folder, LC_ALL: 'C.UTF-8', ANSIBLE_PIPELINING: '1' };
    await execa(program, args, { cwd: folder, env, stdin: 'ignore' });
    return Object.fromEntries(flattened(JSON.parse(await readFile(join(folder, 'facts.json'), 'utf8'))));
  }

  test.each([
    ['on a new host', ORDINARY_HOST],
    ['with several names, addresses and interfaces', SITE],
  ])('%s', async (_, script) => {
    await lab.must('node001', ['sh', '-ec', script]);
    const expected = await factsFrom(ANSIBLE_PLAYBOOK, '-e', SAME_PYTHON);
    expect(Object.keys(expected).length).toBeGreaterThan(100);
    // In quorate, `ansible_local` also has a name without the prefix.
    expect(await factsFrom(join(projectRoot, 'bin/quorate'), 'run', '--yes')).toEqual({ ...expected, local: {} });
  });
});
