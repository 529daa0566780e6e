// Warns in the plan if the platform may delete files that the run keeps on hosts, such as old data.
import type { Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { KeptFile } from '../../core/platform/provisioning.ts';

/** Collects the endangered files of one pass in check mode. */
export class KeptFiles {
  /** The hosts, by the text of the warning that follows their names. */
  readonly #endangered = new Map<string, Set<string>>();

  async note(probe: Probe, files: readonly KeptFile[]): Promise<void> {
    const { provisioner } = probe.platform;
    if (!provisioner || probe.frozen) return;
    const reasons = await Promise.all(
      files.map(({ host, path }) => orNothing(() => provisioner.whyMayDelete(probe.peer(host), path))),
    );
    for (const [index, { host, path, what }] of files.entries()) {
      const why = reasons[index];
      if (why === undefined) continue;
      const text = `${provisioner.deletion} may delete ${path}, because ${why}. It holds ${what}`;
      this.#endangered.set(text, new Set([...(this.#endangered.get(text) ?? []), host]));
    }
  }

  get warnings(): readonly string[] {
    return [...this.#endangered].map(([text, hosts]) => `on ${[...hosts].toSorted().join(', ')}, ${text}`);
  }
}

/** Returns the backups that remain when files that etcd reads are replaced. One for each change shows the place. */
export function backupsOf(risks: readonly Risk[]): readonly KeptFile[] {
  return risks.flatMap(risk => {
    const path = risk.kind === 'file' && risk.isRead ? risk.paths[0] : undefined;
    if (risk.kind !== 'file' || path === undefined) return [];
    return [{ host: risk.host, path: `${path}.~1~`, what: 'the earlier version, which an undo needs' }];
  });
}
