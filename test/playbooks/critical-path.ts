// Runs a procedure on a site on which each command takes time, and measures it on the virtual clock.
import type { Job } from '../../src/core/transport.ts';
import { CLUSTER_LOOK } from '../../src/host/read-command.ts';
import { programOf } from '../../src/host/timeouts.ts';
import { runCmsh } from '../../src/memory-cluster/commands/cmsh.ts';
import { readBcmInventory } from '../../src/project/inventory/bcm-inventory.ts';
import { connectWithDelays } from '../support/memory-cluster/delays.ts';
import { runWithFault } from './midway/trials.ts';

/** The prices of cmsh are assumed. Each line costs time too, so that a batch cannot ask for much that nobody needs. */
const CMSH = { startMs: 1000, lineMs: 10 };

/** The other prices are roughly those of the practice cluster with 300 MB of data. */
function commandMs(_host: string, { argv, input = '' }: Pick<Job, 'argv' | 'input'>): number {
  const program = programOf(argv);
  if (program === 'cmsh') return CMSH.startMs + CMSH.lineMs * input.trim().split('\n').length;
  if (program === 'save-snapshot') return 6500;
  if (argv.includes('hashkv')) return 500;
  if (program.startsWith('examine')) return 200;
  if (argv[0] === 'bash') return 110;
  if (argv.includes(CLUSTER_LOOK)) return 70;
  if (argv[0] === 'sh') return 50;
  return ['etcdctl', 'curl'].includes(program) ? 35 : 10;
}

/** The in-memory cluster knows its inventory, whereas a real run reads it from cmsh and keeps the answers. */
async function readInventory(cluster): Promise<void> {
  const execute = ({ argv, input }) => runCmsh(cluster.bcm, argv.slice(1), input);
  const { outputs } = await readBcmInventory({ execute }, { cmsh: 'cmsh', local: 'headnode', forChanges: true });
  const { platform, clock } = cluster;
  const inventory = () => ({ ...platform.inventory(cluster), answers: { readAtMs: clock.now(), outputs } });
  cluster.platform = { ...platform, inventory };
}

/** Returns the seconds until the plan, until the last promotion, and in all. */
export async function secondsOf(procedure) {
  const connect = connectWithDelays({ commandMs, loginMs: (_, isFirst) => (isFirst ? 400 : 0) });
  const prepare = cluster => readInventory(cluster).then(() => procedure.prepare(cluster));
  const { events, error } = (await runWithFault({ ...procedure, prepare }, { connect })).run;
  if (error) throw new Error(error.message);
  const until = event => (event.atMs - events[0].atMs) / 1000;
  return {
    plan: until(events.find(({ type }) => type === 'planned-changes')),
    promotion: until(events.findLast(({ status, where }) => status === 'changed' && where.name.startsWith('Promote'))),
    all: until(events.at(-1)),
  };
}
