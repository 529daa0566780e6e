// Reads how far a node has come in its boot. BCM's installer answers ssh with a root of its own, so only BCM can tell.

import type { Probe } from '../../../core/host.ts';
import { unlessFailure } from '../../../core/limits/or-nothing.ts';
import type { UnfinishedBoot } from '../../../core/platform/provisioning.ts';
import { withoutReadCache } from '../../../host/read-cache.ts';
import { readCommand } from '../../../host/read-command.ts';
import { deviceStatusOf } from '../../device-status.ts';
import { type CmshQuery, type DeviceState, stateQuery } from '../devices.ts';
import { cleanLines, problemIn } from '../output.ts';
import { headOf, isHeadNode } from '../provisioning.ts';
import { CmshReading } from './cmsh.ts';

export const isInstalling = ({ status }: DeviceState): boolean => status.startsWith('INSTALL');

export const isInMaintenance = (state: DeviceState): boolean =>
  isInstalling(state) && /maintenance mode/i.test(state.remark);

/** Queries the nodes that wait for the confirmation of a FULL install. Other rows ask for a passphrase, or were answered. */
export const openQuestionsQuery: CmshQuery<readonly string[]> = {
  commands: ['device', 'installerinteractions'],
  parse: stdout =>
    cleanLines(stdout).flatMap(line => /^\s*(\S+)\s.*\bfull install\b.*\bpending\b/i.exec(line)?.[1] ?? []),
};

export async function whyNotUp(host: Probe): Promise<UnfinishedBoot | undefined> {
  const { name } = host;
  // An inventory may have neither a head node nor this machine, and then nobody can be asked.
  const head = isHeadNode(host, name) ? undefined : unlessFailure(() => headOf(host));
  if (!head) return undefined;
  const cmsh = new CmshReading(withoutReadCache(head));
  const query = stateQuery(name);
  const out = await cmsh.run(query.commands);
  const problem = problemIn(out);
  if (problem?.kind === 'missing' || problem?.kind === 'no-cmsh') return undefined;
  const state = problem ? undefined : query.parse(out.stdout);
  if (!state)
    return {
      stage: 'unknown',
      why: `cmsh does not report the status of ${name}: ${problem?.message ?? out.stdout.trim()}`,
    };
  if (state.status === 'UP') return undefined;
  const meaning = deviceStatusOf(state.status)?.meaning;
  if (meaning === 'unwatched') return await whyNotOwnSystem(host);
  const why = `BCM lists ${name} as ${state.status} ${state.remark}`.trimEnd();
  if (!isInstalling(state)) return { stage: state.status === 'DOWN' ? 'silent' : 'unknown', why };
  if (meaning === 'installation-failed' || isInMaintenance(state)) return { stage: 'installer', needs: 'repair', why };
  if (!(await cmsh.tryToAsk(openQuestionsQuery))?.includes(name)) return { stage: 'installer', why };
  const question = `the installer of ${name} waits for a person to confirm its FULL install`;
  return { stage: 'installer', needs: 'answer', why: question };
}

/** BCM never lists a closed node as UP. In the installer, systemctl ignores all commands. */
async function whyNotOwnSystem(host: Probe): Promise<UnfinishedBoot | undefined> {
  const { stdout } = await withoutReadCache(host).read(
    readCommand(['systemctl', 'show', '--property=LoadState', 'etcd']),
  );
  return stdout.includes('LoadState=')
    ? undefined
    : { stage: 'installer', why: `${host.name} is still in its installer` };
}
