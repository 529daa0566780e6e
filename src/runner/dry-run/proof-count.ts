import type { Play } from '../../core/plan.ts';

/** A proof takes a few tenths of a second, so this many avoidable ones are a noticeable delay. */
const MANY_PROOFS = 20;

/** Counts how often the commands of each play will wait for a proof, so that the plan can say why a play takes long. */
export class ProofCount {
  /** For each play, the hosts in the order in which they are proven. */
  readonly #proofs = new Map<Play, string[]>();

  /** Notes a command of unknown effect on a member's host. Consecutive ones on one host share a proof. */
  noteCommand(play: Play, host: string): void {
    const hosts = this.#proofs.get(play) ?? [];
    if (hosts.at(-1) !== host) hosts.push(host);
    this.#proofs.set(play, hosts);
  }

  get warnings(): readonly string[] {
    return [...this.#proofs].flatMap(([{ name }, hosts]) => {
      const members = new Set(hosts).size;
      if (hosts.length - members < MANY_PROOFS) return [];
      return (
        `the play “${name}” will be slow: each member must prove that it works before a command runs on the next, ` +
        `which makes ${hosts.length} proofs. With \`serial: 1\` the play needs ${members}, ` +
        'and a command that only reads needs none if it has `changed_when: false` and `check_mode: false`'
      );
    });
  }
}
