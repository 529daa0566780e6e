import type { Probe, Service } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import type { LogRange } from '../../core/platform/service.ts';
import { readCommand } from '../../host/read-command.ts';
import { ETCD_MANIFEST, POD_LOGS, READ_POD_LOG } from '../../host/scripts/static-pod.ts';
import { startByLog } from '../../host/start-watch.ts';
import { readPod, stateOf } from './read-pod.ts';

const IN_NETWORK_OF_NODE = '--ns 1 --nslist net -x etcd';
/** The rule of `own_pids` in a form that a person can type: only the ID of a static pod has no dashes. */
const MEMBER_PIDS = `pgrep ${IN_NETWORK_OF_NODE} | xargs -I PID grep -lE "/pods/[0-9a-f]{32}/" /proc/PID/mountinfo | cut -d/ -f3`;

/**
 * etcd's static pod as a service. It is read from the host, because the API server reports a stopped pod as running for
 * a long time.
 */
export const etcdPodService: Service = {
  readState: async host => stateOf(await readPod(host)),
  async readProcess(host) {
    const pod = await readPod(host);
    const isRestarting = pod.isEnabled && !pod.running && pod.restarts > 0;
    return {
      exists: pod.manifest !== undefined,
      state: stateOf(pod),
      detail: isRestarting ? 'auto-restart' : '',
      isEnabled: pod.isEnabled,
      pid: pod.running?.pid ?? 0,
      restarts: pod.restarts,
    };
  },
  readAgeMs: async host => (await readPod(host)).running?.ageMs ?? 0,
  async readStart(host) {
    const { running } = await readPod(host);
    return running && (await startByLog(host, etcdPodService, running.ageMs));
  },
  readLog,
  supervisor: 'kubelet',
  commands: {
    status: `pgrep -a ${IN_NETWORK_OF_NODE}`,
    isActive: `${MEMBER_PIDS} | grep .`,
    log: `tail -n 50 ${POD_LOGS}`,
    settings: `cat ${ETCD_MANIFEST}`,
    restart: `${MEMBER_PIDS} | xargs -r kill -KILL`,
  },
};

/** The number of log lines to read when looking for the entries of the last few minutes. */
const MAX_LINES = 5000;

async function readLog(host: Probe, range: LogRange): Promise<string | undefined> {
  const count = 'lines' in range ? range.lines : MAX_LINES;
  const out = await host.read(
    readCommand(['sh', '-c', READ_POD_LOG, 'log', String(count)], { timeoutMs: LIMITS.read.ms }),
  );
  if (out.code !== 0) return undefined;
  const sinceMs = 'minutes' in range ? host.clock.now() - range.minutes * 60_000 : 0;
  const lines = [...out.stdout.matchAll(/^(\S+) std(?:out|err) [FP] (.*)$/gm)];
  return lines.flatMap(([, time = '', text]) => (Date.parse(time) >= sinceMs ? [`${text}\n`] : [])).join('');
}
