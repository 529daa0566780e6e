// Warns in the plan if the platform may delete files that the run keeps on hosts, such as old data.
import type { PlanNote, PlannedChange, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { KeptFile } from '../../core/platform/provisioning.ts';

/** Collects the endangered files of one pass in check mode. */
export class KeptFiles {
  /** The hosts, by the text of the warning that follows their names. */
  readonly #endangered = new Map<string, Set<string>>();
  readonly #atSteps: { readonly step: number; readonly host: string; readonly text: string }[] = [];

  /** The files of a `step` of the plan get a note there. The others get a warning. */
  async note(probe: Probe, files: readonly KeptFile[], step?: number): Promise<void> {
    const { provisioner } = probe.platform;
    if (!provisioner || probe.frozen) return;
    const reasons = await Promise.all(
      files.map(({ host, path }) => orNothing(() => provisioner.whyMayDelete(probe.peer(host), path))),
    );
    for (const [index, { host, path, what }] of files.entries()) {
      const why = reasons[index];
      if (why === undefined) continue;
      const text = `${provisioner.deletion} may delete ${path}, because ${why}. It holds ${what}`;
      if (step !== undefined) this.#atSteps.push({ step, host, text });
      else this.#endangered.set(text, new Set([...(this.#endangered.get(text) ?? []), host]));
    }
  }

  /** Leaves out the files on disks that the plan wipes anyway. */
  notesIn(changes: readonly PlannedChange[]): readonly PlanNote[] {
    const isWipedAfter = (step: number, host: string): boolean =>
      changes
        .slice(step)
        .some(({ verdict: { risk } }) => risk.kind === 'service' && risk.wipesDisks && risk.hosts.includes(host));
    return this.#atSteps
      .filter(({ step, host }) => !isWipedAfter(step, host))
      .map(({ step, text }) => ({ step, text }));
  }

  get warnings(): readonly string[] {
    return [...this.#endangered].map(([text, hosts]) => `on ${[...hosts].toSorted().join(', ')}, ${text}`);
  }
}

/**
 * Returns the backups that remain when files that etcd reads are replaced. One backup per change is enough to show the
 * location.
 */
export function backupsOf(risks: readonly Risk[]): readonly KeptFile[] {
  return risks.flatMap(risk => {
    const path = risk.kind === 'file' && risk.isRead ? risk.paths[0] : undefined;
    if (risk.kind !== 'file' || path === undefined) return [];
    return [{ host: risk.host, path: `${path}.~1~`, what: 'the earlier version, which an undo needs' }];
  });
}
