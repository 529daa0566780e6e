// The bad endings that the other sweeps produce, and those of playbooks that users write.
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { PROCEDURES, runWithFault } from '../midway/trials.ts';
import { JOBS, PLATFORMS, STATES, typeInState } from '../past/typed-jobs.ts';
import type { BadEnding } from './judge.ts';

export interface Trial {
  readonly name: string;
  /** The run may also succeed. */
  play(): Promise<BadEnding>;
}

/** No procedure has more changes than this. */
const MOST_CHANGES = 16;
/** Longer than a platform takes to start a member again, and than a lock takes to expire. */
const SETTLE_S = 150;

/** A fault after each change of each procedure. */
export const MIDWAY: readonly Trial[] = PROCEDURES.flatMap(procedure =>
  procedure.faults.flatMap(fault =>
    Array.from({ length: MOST_CHANGES }, (_, at) => ({
      name: `${procedure.name}: ${fault.name} after change ${at + 1}`,
      async play() {
        const { cluster, run, command } = await runWithFault(procedure, fault, at + 1);
        const repair = async () => {
          if (!fault.goesBack) fault.set(cluster, false);
          await cluster.pass(SETTLE_S);
        };
        return { cluster, run, playbook: command.split(' ')[2], repair };
      },
    })),
  ),
);

export const OWN_PLAYBOOKS = {
  'stops all members': `- hosts: etcd_members
  tasks:
    - { name: Stop etcd, systemd_service: { name: etcd, state: stopped } }
    - { name: Start etcd, systemd_service: { name: etcd, state: started } }
`,
  'deletes the data of a member': `- hosts: node002
  tasks:
    - { name: Stop etcd, systemd_service: { name: etcd, state: stopped } }
    - { name: Delete its data, file: { path: /var/lib/etcd, state: absent } }
`,
  'fails while a member is stopped': `- hosts: etcd_members
  serial: 1
  order: leader_last
  tasks:
    - { name: Stop etcd, systemd_service: { name: etcd, state: stopped } }
    - { name: Read the patch level, slurp: { src: /etc/patch-level } }
    - { name: Start etcd, systemd_service: { name: etcd, state: started } }
`,
  'fails its first check': `- hosts: etcd_members
  tasks:
    - { name: Check the ticket, assert: { that: inventory_hostname == 'ticket', fail_msg: there is no ticket } }
    - { name: Restart etcd, systemd_service: { name: etcd, state: restarted } }
`,
};

const inEachState = (jobs, nameOf): readonly Trial[] =>
  PLATFORMS.flatMap(platform =>
    Object.keys(STATES).flatMap(state =>
      jobs.map((job, at) => ({
        name: `${platform} with ${state}: ${nameOf(job, at)}`,
        play: async () => ({ ...(await typeInState(platform, state, job)), playbook: job.playbook }),
      })),
    ),
  );

/** Right and wrong commands in nine states. A run that reaches its prompt is declined. */
export const TYPED = inEachState(JOBS, ({ playbook, inputs }) => `${playbook} ${Object.values(inputs).join(' ')}`);

/** The user's own playbooks in the same states, with `--yes`. */
export const OWN: readonly Trial[] = (['bcm', 'systemd'] as const).flatMap(platform =>
  Object.entries(STATES).flatMap(([state, [voters, prepare]]) =>
    Object.entries(OWN_PLAYBOOKS)
      .filter(([, playbook]) => voters > 1 || !playbook.includes('hosts: node002'))
      .map(([name, playbook]) => ({
        name: `${platform} with ${state}: a playbook that ${name}`,
        async play() {
          const cluster = await memoryCluster({ platform, voters });
          await prepare?.(cluster);
          await cluster.pass(30);
          return { cluster, run: await runOn(cluster, playbook), playbook };
        },
      })),
  ),
);
