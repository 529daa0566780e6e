// Simulates the start of a new member, following the transcript in section 6.3 of the vendor's article. A certificate
// is requested (0 s), and etcd is not allowed to start without one (1 s). It is started anyway and dies (23 s), two
// more requests follow (23 s, 27 s), and it dies again (55 s). Then the certificates arrive and etcd starts (63 s). The
// crashes are real, because the files that its flags name do not exist yet. If the node already has its certificates,
// etcd simply starts at 23 s.

import { logEvent, type NewEvent } from '../events.ts';
import type { State } from '../state.ts';
import { desiredUnits, ownedByEtcd } from './etcd-unit.ts';
import type { CertificateAuthority } from './managed-node.ts';
import type { NodeRecord } from './node-record.ts';

export const FIRST_START_S = 23;

/** The interval between checks for a withheld certificate, in seconds before the lab's scale is applied. */
const LOOK_AGAIN_S = 10;
const SHORTEST_LOOK_MS = 500;

type StartPhase = (record: NodeRecord) => Promise<void>;

export interface StartMemberContext {
  readonly authority: CertificateAuthority;
  load(): Promise<State>;
  update(change: (state: State) => void): Promise<void>;
  log(...events: readonly NewEvent[]): Promise<void>;
  /**
   * Runs `action` after `seconds` multiplied by the lab's scale, unless the node's scheduled actions are cancelled
   * first.
   */
  after(record: NodeRecord, seconds: number, action: () => Promise<void>, leastMs?: number): void;
  /** Resolves when no restart of all peers is under way. */
  peersRestarted(): Promise<void>;
  /** Updates the unit, starts etcd and logs the outcome. A failed start is retried like any other crash. */
  start(record: NodeRecord): Promise<void>;
  now(): number;
}

export class MemberStart {
  readonly #context: StartMemberContext;

  constructor(context: StartMemberContext) {
    this.#context = context;
  }

  /** Schedules everything until etcd runs on the node. */
  begin(record: NodeRecord): void {
    const { after, log, start, peersRestarted } = this.#context;
    if (record.certificate) {
      after(record, FIRST_START_S, async () => {
        await peersRestarted();
        // The certificate may have been removed while CMDaemon did not run etcd there.
        const { generation } = record;
        const found = await record.node.inspect();
        if (record.generation !== generation) return;
        await (found?.certificate === false ? this.#equipAndStart(record) : start(record));
      });
      return;
    }
    void this.#request();
    this.#schedule(record, [
      [1, () => log(notice(record, 'Service etcd was not allowed to restart'), notAllowed(record))],
      [
        22,
        async () => {
          await this.#tryInVain(record, true);
          if (record.pending === 'gain') await this.#request();
        },
      ],
      [4, () => this.#request()],
      [28, () => this.#tryInVain(record, false)],
      [8, () => this.#equipAndStart(record)],
    ]);
  }

  /** Schedules the steps in sequence, each delayed by its number of seconds after the previous one. */
  #schedule(record: NodeRecord, steps: readonly (readonly [number, StartPhase])[]): void {
    const [first, ...rest] = steps;
    if (first === undefined) return;
    const [seconds, step] = first;
    this.#context.after(record, seconds, async () => {
      const { generation } = record;
      await step(record);
      if (record.generation === generation) this.#schedule(record, rest);
    });
  }

  async #request(): Promise<void> {
    await this.#context.update(state => {
      const text = `New certificate request with ID: ${state.nextRequest}`;
      state.nextRequest += 1;
      logEvent(state, this.#context.now(), { level: 'notice', host: state.headNode, text });
    });
  }

  async #tryInVain(record: NodeRecord, tellOutcome: boolean): Promise<void> {
    await this.#context.peersRestarted();
    const { generation } = record;
    while ((await this.#context.load()).faults.certificateNeverIssued) {
      await this.#pause(record);
      if (record.generation !== generation) return;
    }
    const wanted = desiredUnits(await this.#context.load()).get(record.node.name);
    if (wanted === undefined || record.generation !== generation || !(await record.node.installUnit(wanted))) return;
    record.unit = wanted.text;
    if ((await record.node.restart()) !== 'died') return;
    const died: NewEvent = { level: 'warning', host: record.node.name, text: 'Service etcd died' };
    await this.#context.log(died, ...(tellOutcome ? [notice(record, 'Service etcd was not restarted')] : []));
  }

  async #equipAndStart(record: NodeRecord): Promise<void> {
    const wanted = desiredUnits(await this.#context.load()).get(record.node.name);
    if (wanted === undefined) return;
    const files = await this.#context.authority.issue(wanted);
    record.certificate = await record.node.writeFiles(ownedByEtcd(files, wanted));
    await this.#context.start(record);
  }

  #pause(record: NodeRecord): Promise<void> {
    return new Promise(resolve => this.#context.after(record, LOOK_AGAIN_S, async () => resolve(), SHORTEST_LOOK_MS));
  }
}

function notice(record: NodeRecord, text: string): NewEvent {
  return { level: 'notice', host: record.node.name, text };
}

/** The wording, including its grammar, is copied from the vendor's article. */
function notAllowed(record: NodeRecord): NewEvent {
  return notice(record, 'Service etcd was not allowed start');
}
