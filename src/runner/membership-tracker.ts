import type { RunEvent } from '../core/event.ts';
import type { ClusterAccess, KnownMembership, MembershipRisk, MembershipView, Risk } from '../core/guard.ts';
import type { Clock } from '../core/host.ts';

interface Reading {
  /** Undefined if the cluster could not be read. */
  readonly view: MembershipView | undefined;
  readonly atMs: number;
}

/** The memberships that a run works on: the last view of each, and the run's own changes since. */
export class MembershipTracker {
  readonly #emit: (event: RunEvent) => void;
  /** By cluster ID. */
  readonly #clusters = new Map<string, { readonly view: MembershipView; readonly since: MembershipRisk[] }>();
  /** The cluster ID that each access last led to: a playbook may reach one cluster in several ways. */
  readonly #reached = new Map<string, string>();

  /** What this process has last read, by access, even if that is nothing. */
  readonly #readings = new Map<string, Reading>();
  readonly #clock: Clock;
  readonly #isReal: boolean;
  #reported = '';

  /** Only a real run emits `seen`: check mode sees what it assumes. */
  constructor(emit: (event: RunEvent) => void, clock: Clock, isReal: boolean) {
    this.#emit = emit;
    this.#clock = clock;
    this.#isReal = isReal;
  }

  lastReading(access: ClusterAccess): Reading | undefined {
    return this.#readings.get(JSON.stringify(access));
  }

  /** Tells the run's history what was read, if that is news. Unlike `record`, it hides no change by others from the guard. */
  report(access: ClusterAccess, view: MembershipView | undefined, isOwnDoing = false): void {
    this.#readings.set(JSON.stringify(access), { view, atMs: this.#clock.now() });
    const state = JSON.stringify([
      access,
      view?.clusterId,
      view?.members.map(member => ({ ...member, leader: false })),
    ]);
    if (!this.#isReal || (state === this.#reported && !isOwnDoing)) return;
    this.#reported = state;
    this.#emit({ type: 'seen', access, ...(view && { view }), ...(isOwnDoing && { isOwnDoing }) });
  }

  /** The known membership of the cluster that `access` leads to. If `access` is new, `now` identifies the cluster. */
  get(access: ClusterAccess, now?: MembershipView): KnownMembership | undefined {
    return this.#clusters.get(this.#reached.get(JSON.stringify(access)) ?? now?.clusterId ?? '');
  }

  /** Records a view and emits it. `between`: only if it differs from the last one. */
  record(access: ClusterAccess, view: MembershipView, moment: 'before' | 'between' | 'after'): void {
    this.report(access, view);
    const before = this.get(access, view);
    this.#reached.set(JSON.stringify(access), view.clusterId);
    this.#clusters.set(view.clusterId, { view, since: [] });
    if (moment === 'between' && before && membersText(before.view) === membersText(view)) return;
    this.#emit({ type: 'membership', moment, view });
  }

  /**
   * Records changes that are about to be made; the outcome of the last one may be unknown. A cluster that is restored
   * from a snapshot is a new one, so its view is dropped.
   */
  recordChanges(risks: readonly Risk[]): void {
    for (const risk of risks) {
      if (risk.kind !== 'membership' && risk.kind !== 'service') continue;
      const id = this.#reached.get(JSON.stringify(risk.access)) ?? '';
      if (risk.kind === 'membership') this.#clusters.get(id)?.since.push(risk);
      else if (risk.effect === 'restore') this.#forget(id);
    }
  }

  /** Marks voters of the last view as healthy. Recording a whole view instead would hide what else has changed since. */
  recordRecovery(access: ClusterAccess, ids: ReadonlySet<string>): void {
    const known = this.#clusters.get(this.#reached.get(JSON.stringify(access)) ?? '');
    if (!known) return;
    const { view, since } = known;
    const members = view.members.map(member =>
      ids.has(member.id) ? { ...member, health: 'healthy' as const } : member,
    );
    const healthy = members.filter(({ role, health }) => role === 'voter' && health === 'healthy').length;
    const quorumStatus = { ...view.quorumStatus, healthy, spareVoters: healthy - view.quorumStatus.quorum };
    this.#clusters.set(view.clusterId, { view: { ...view, members, quorumStatus }, since });
  }

  #forget(id: string): void {
    this.#clusters.delete(id);
    for (const [access, reached] of this.#reached) if (reached === id) this.#reached.delete(access);
  }
}

/** "node001 (voter), node002 (learner)": changes whenever a member is added, removed or promoted. */
export function membersText({ members }: MembershipView): string {
  return members
    .map(member => `${member.name === '' ? member.id : member.name} (${member.role})`)
    .sort()
    .join(', ');
}
