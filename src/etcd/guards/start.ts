// No etcd is started whose settings would found a new cluster beside the one that it belongs to.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Refusal, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { PATTERN_MATCHES, readCommand } from '../../host/read-command.ts';
import { describeFailure, otherHost } from '../client/client.ts';
import { readSettings } from '../client/read-settings.ts';
import { describeForcing, forcingSettings, isTrue, removeForcing } from '../model/new-cluster.ts';
import { type EtcdSettings, type HostSettings, parseOptions, type Setting } from '../model/settings.ts';

const NEW_CLUSTER = 'new-cluster';
const DELIBERATE = `Only to rebuild a lost cluster from this one member: --allow ${NEW_CLUSTER}`;

/** The refusals for all hosts on which a change starts or restarts etcd. Needs no quorum, and reads no cluster. */
export async function startRefusals(risk: Risk, probe: Probe): Promise<readonly Refusal[]> {
  const roleOptions = 'roleOptions' in risk ? risk.roleOptions : undefined;
  const found = await Promise.all(startedHosts(risk, probe).map(host => refusalOn(probe, host, roleOptions?.[host])));
  return found.filter(refusal => refusal !== undefined);
}

function startedHosts(risk: Risk, probe: Probe): readonly string[] {
  if (risk.kind === 'start') return risk.anyHost ? probe.group('etcd') : risk.hosts;
  if (risk.kind === 'configuration') return risk.starts ?? [];
  if (risk.kind !== 'service' || risk.effect !== 'restart' || risk.keepsProcess) return [];
  return risk.anyHost ? probe.group('etcd') : risk.hosts;
}

/** `roleOptions`: set if BCM writes the unit anew before the start. */
async function refusalOn(
  probe: Probe,
  host: string,
  roleOptions: readonly string[] | undefined,
): Promise<Refusal | undefined> {
  const refusal = (why: string, next: string): Refusal => ({
    name: NEW_CLUSTER,
    reason: `etcd on ${host} would found a new cluster, ${why}`,
    next: `${next}. ${DELIBERATE}`,
  });
  if (isTrue(parseOptions(roleOptions ?? []).get('force-new-cluster')))
    return refusal('because its role has the option --force-new-cluster', 'remove it from the options of the role');
  try {
    const settings = await readSettings(otherHost(probe, host));
    const forcing = forcingSettings(settings).find(one => roleOptions === undefined || !isBcms(one, settings));
    if (forcing) return refusal(`because of ${describeForcing(forcing)}`, removeForcing(host, forcing));
    const { nextStart } = settings;
    const peer = roleOptions === undefined && nextStart && (await peerLeftBehind(probe, host, nextStart));
    if (!peer) return undefined;
    const file = nextStart.values.get('initial-cluster')?.file ?? settings.unit.file;
    return refusal(
      `without ${peer}: ${nextStart.dataDir} has no data, and ${file} names no other member`,
      'to see how the member comes back: quorate status',
    );
  } catch (error) {
    const why = describeFailure(error);
    // Nothing starts on a host that is off, and a host that only a command names cannot be asked.
    if (error instanceof Failure && (error.code === 'unreachable' || error.code === 'no-hosts')) return undefined;
    const reason = `cannot read the settings with which etcd would start on ${host}: ${why}`;
    return { name: 'unseen', reason, next: `to see them: ssh ${host} systemctl cat etcd` };
  }
}

/** True for a setting in the files that BCM writes. */
function isBcms({ file }: Setting, { unit }: HostSettings): boolean {
  return file !== undefined && (file === unit.file || posix.basename(file) === 'cm-etcd.conf');
}

/**
 * A host whose running etcd counts `host` among its members, while etcd there would begin alone and with nothing. Without such a peer, this is
 * the first start of a new installation.
 */
async function peerLeftBehind(probe: Probe, host: string, settings: EtcdSettings): Promise<string | undefined> {
  const names = new Set(initialMembers(settings).map(([name]) => name));
  const joins = settings.values.get('initial-cluster-state')?.value === 'existing';
  const others = probe.group('etcd').filter(other => other !== host);
  if (joins || names.size > 1 || others.length === 0) return undefined;
  const log = readCommand(['sh', '-c', PATTERN_MATCHES, 'sh', `${settings.walDir}/*.wal`]);
  if ((await otherHost(probe, host).read(log)).code === 0) return undefined;
  for (const other of others) {
    const running = await runningOn(probe, other);
    const urls = running ? initialMembers(running).map(([, url = '']) => url) : [];
    if (urls.some(url => probe.hostAt(URL.parse(url)?.hostname ?? '') === host)) return other;
  }
  return undefined;
}

/** Pairs of a name and a peer URL. */
function initialMembers({ values }: EtcdSettings): readonly (readonly string[])[] {
  const entries = values.get('initial-cluster')?.value.split(',') ?? [];
  return entries.map(entry => entry.split('='));
}

async function runningOn(probe: Probe, host: string): Promise<EtcdSettings | undefined> {
  try {
    return (await readSettings(otherHost(probe, host))).running;
  } catch (error) {
    describeFailure(error);
    return undefined;
  }
}
