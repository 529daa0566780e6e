// In an outage, the checksum of a large snapshot is read only after the verdict, and only if the advice needs it.
import { type Backups, chooseBackups, type Lineage, type Snapshot, type SnapshotStore, whyDamaged } from './choose.ts';

export class SnapshotChecks {
  /** The results of the postponed checks, by path. */
  readonly #damage = new Map<string, string | undefined>();
  #postponed: { readonly store: SnapshotStore; readonly snapshot: Snapshot } | undefined;

  async choose(store: SnapshotStore, lineage: Lineage, isOutage: boolean): Promise<Backups> {
    const verify = async (snapshot: Snapshot): Promise<string | undefined> => {
      if (this.#damage.has(snapshot.path)) return this.#damage.get(snapshot.path);
      if (!isOutage || !(await store.isSlowToVerify?.(snapshot))) return await store.verify(snapshot);
      this.#postponed = { store, snapshot };
      return undefined;
    };
    const backups = await chooseBackups({ ...store, verify }, lineage);
    return this.#postponed ? { ...backups, isUnverified: true } : backups;
  }

  get postponedPath(): string | undefined {
    return this.#postponed?.snapshot.path;
  }

  /** Makes the postponed check. If it fails, the next choice passes over that snapshot. */
  async isPostponedIntact(): Promise<boolean> {
    if (!this.#postponed) return true;
    const { store, snapshot } = this.#postponed;
    this.#postponed = undefined;
    this.#damage.set(snapshot.path, await whyDamaged(store, snapshot));
    return this.#damage.get(snapshot.path) === undefined;
  }
}
