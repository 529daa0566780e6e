import type { Probe } from '../core/host.ts';
import { whyScriptFailed } from './script-output.ts';
import { nameOfScript, type ScriptName } from './scripts/named-script.ts';

export interface FailedScript {
  readonly script: ScriptName;
  readonly node: string;
  readonly why: string;
}

/** Returns a probe that reports each of quorate's scripts that fails on any host, even if its reader goes on without it. */
export function reportingFailures(probe: Probe, report: (failed: FailedScript) => void): Probe {
  return {
    ...probe,
    peer: name => reportingFailures(probe.peer(name), report),
    async read(command) {
      const out = await probe.read(command);
      const script = nameOfScript(command.argv[2] ?? '');
      if (script !== undefined && out.code !== 0) report({ script, node: probe.name, why: whyScriptFailed(out) });
      return out;
    },
  };
}
