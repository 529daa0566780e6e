import { join } from 'node:path';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Io } from '../../io/io.ts';
import { shippedNames } from '../../io/playbook-paths.ts';
import { refuse } from '../../io/print-diagnostics.ts';
import { findCmsh } from '../../project/inventory/hosts.ts';
import { kindOfLocal } from '../../project/local-file.ts';
import { schemaLine, writeNew } from '../new-files.ts';

const INVENTORY = 'hosts.yml';

/**
 * Implements `quorate new playbook`: creates a small playbook for etcd, and a test that it passes. Without cmsh and an
 * inventory, it also creates an inventory to fill in. Never overwrites a file.
 */
export async function newPlaybook(io: Io, given: string, { folder }: { readonly folder: string }): Promise<number> {
  const name = given.replace(/\.ya?ml$/, '');
  if (!/^[A-Za-z0-9][A-Za-z0-9_-]*$/.test(name)) {
    return refuse(
      io,
      `${given} is not a valid name for a playbook`,
      'use letters, digits, - and _, such as check-disks; --folder sets the folder',
    );
  }
  if ((await shippedNames(io)).includes(name)) {
    return refuse(
      io,
      `${name} is the name of a shipped playbook`,
      `use another name; quorate doc ${name} shows that one`,
    );
  }
  const path = join(folder, `${name}.yml`);
  const inventory = join(folder, INVENTORY);
  const isHeadNode = findCmsh(io) !== undefined;
  const test = join(folder, `${name}.test.yml`);
  const typed = shellCommand(isHeadNode ? [path] : [path, '-i', inventory]);
  const files = new Map([
    [path, schemaLine(io, path, 'playbook') + playbookText(name, typed)],
    [test, schemaLine(io, test, 'test') + testText(name)],
  ]);
  if (!isHeadNode && kindOfLocal(io)(inventory) === undefined)
    files.set(inventory, schemaLine(io, inventory, 'inventory') + INVENTORY_TEXT);
  const next = [
    [shellCommand(['quorate', 'lint', path, test]), 'finds mistakes without running anything'],
    [shellCommand(['quorate', 'test', test]), 'runs the playbook on an in-memory cluster'],
    [`quorate run ${typed} --check`, 'shows what would change on your cluster'],
  ] as const;
  const width = Math.max(...next.map(([command]) => command.length)) + 4;
  const lines = next.map(([command, about]) => `${command.padEnd(width)}${about}\n`);
  return await writeNew(io, files, lines.join(''), [join(folder, `${name}.yaml`)], ['playbook', 'test', 'inventory']);
}

const playbookText = (name: string, typed: string): string => `# Restarts etcd on one member, if the cluster is healthy.
#
#   quorate run ${typed} -e node=node002
- name: ${JSON.stringify(name)}
  hosts: headnode
  params:
    node: { type: node, default: node001, description: The node of the member to restart }
  tasks:
    - name: Check that all voters are healthy
      etcd_health: { timeout: 10 }

    - name: Move leadership away from {{ node }}
      etcd_move_leader: { away_from: "{{ node }}" }

    - name: Restart etcd
      systemd_service: { name: etcd, state: restarted }
      delegate_to: "{{ node }}"

    - name: Wait until all voters are healthy again
      etcd_health:
`;

const testText = (
  name: string,
): string => `# Each test also checks that the quorum is kept, and that no acknowledged write is lost.
- name: restarts the leader after it has handed over
  given: { platform: [bcm, systemd], members: 3 }
  run:
    playbook: ${name}.yml
    inputs: { node: node001 }
  expect:
    changes: [Move leadership away from node001, Restart etcd on node001]
    healthy: [node001, node002, node003]
  repeat: [kill, voter-failure]

- name: changes nothing while another node is off
  given:
    faults:
      - node-off: node003
  run:
    playbook: ${name}.yml
    inputs: { node: node001 }
  expect:
    outcome: failed
    task: Check that all voters are healthy
    changes: []
`;

const INVENTORY_TEXT = `# Replace these by the hosts of your etcd. Tests do not use this file.
etcd:
  hosts:
    node001:
    node002:
    node003:
`;
