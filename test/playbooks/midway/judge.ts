// Carries out the printed commands after a fault, and judges where they lead by the model, not by quorate's own word.
import assert from 'node:assert/strict';
import { keptWrites } from '../../../src/memory-cluster/writes.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { nextOf, printedRestore } from './operator.ts';
import { runWithFault } from './trials.ts';

const MOST_COMMANDS = 6;
/** Longer than a platform takes to give up on a unit, and than a lock takes to expire. */
const SETTLE_S = 150;

/**
 * Judges one fault twice: when it lasts, and when it is repaired as soon as it is named. Returns the objections, each with
 * its story. Both trials share one cluster, unless the first has typed a command that the second would not.
 */
export async function judge(procedure, fault, change: number): Promise<{ lasting?: string; repaired?: string }> {
  const begin = async () => new Trial(procedure, fault, await runWithFault(procedure, fault, change));
  const first = await begin();
  assert(first.changes.length >= change, 'the fault has not struck');
  const lasting = await first.objection({ repairs: false });
  if (fault.goesBack) return { lasting };
  if (first.namedAfter === undefined) return { lasting, repaired: lasting };
  const second = first.namedAfter === first.typed.length ? first : await begin();
  return { lasting, repaired: await second.objection({ repairs: true }) };
}

class Trial {
  /** The commands after the fault, each with its outcome. */
  typed: string[] = [];
  /** The number of commands that were typed before the fault was named. */
  namedAfter: number | undefined;

  constructor(procedure, fault, begun) {
    Object.assign(this, begun, { procedure, fault, isBroken: !fault.goesBack, last: begun.run });
    this.story = [describe(begun.command, begun.run)];
  }

  async objection({ repairs }): Promise<string | undefined> {
    try {
      if (this.fault.goesBack) await this.goBack();
      if (await this.followAdvice(repairs)) await this.checkHealth();
      this.checkWrites();
      this.checkLastLines();
      return undefined;
    } catch (error) {
      return [error.message, ...this.story].join('\n');
    }
  }

  checkLastLines() {
    if (!this.run.error) return;
    const next = nextOf(this.run).join('; ');
    assert(/quorate (resume|run)/.test(next), `the last lines give no way on: ${next}`);
    assert(!next.includes('--allow'), `the last lines add an --allow: ${next}`);
  }

  /** There is a way back until a voter is removed, or a restore replaces data. */
  async goBack() {
    const { procedure, cluster, run, changes } = this;
    const { back } = run.events.at(-1);
    const { causes } = await this.status();
    const isShown = causes.some(
      ({ hint, command }) => /(back|give up[^:]*) instead[^:]*: /.test(hint) || (back && command === back.join(' && ')),
    );
    assert.equal(isShown, back !== undefined, 'status and the last lines disagree about a way back');
    for (const command of back ?? []) assert(!(await this.type(command)).error, 'the way back fails');
    const isPastReturn = !run.error || changes.some(name => /^(Remove node|Restore the snapshot)/.test(name));
    if (isPastReturn) return;
    await cluster.pass(SETTLE_S);
    assert.deepEqual(this.voters, this.votersBefore, 'the way back does not lead to the former voters');
    if (back) assert(this.members.length === procedure.voters, 'the way back leaves a member');
  }

  /** Returns false if a person has to repair the fault. */
  async followAdvice(repairs: boolean): Promise<boolean> {
    for (;;) {
      const { causes, advice, fallback } = await this.status();
      const harmless =
        this.voters.length === this.procedure.voters ? ['voters-few', 'backup-missing'] : ['backup-missing'];
      if (causes.every(({ kind }) => harmless.includes(kind))) return true;
      const shown = [this.last.error?.message, advice.reason, ...causes.map(({ text }) => text)].join('\n');
      const isNamed = this.isBroken && this.fault.shownAs.test(shown);
      if (isNamed) this.namedAfter ??= this.typed.length;
      if (isNamed && repairs) {
        await this.repair(causes);
        continue;
      }
      const isLost = fallback?.nodes.every(node => !this.cluster.machine(node).isOn);
      const withoutNode = isLost ? fallback.plan.find(step => step.command)?.command : undefined;
      // A boot deletes the manifest of a stopped API server, and only the person knows that it was no reinstallation.
      const [, rewrite] = /write it anew: (.*?)\. /.exec(advice.reason) ?? [];
      const command = printedRestore(this.last) ?? advice.command ?? rewrite ?? withoutNode;
      if (command === undefined) {
        assert(isNamed, 'dead end');
        return false;
      }
      await this.type(command);
    }
  }

  async repair(causes) {
    // The advice for a node that is off may ask for a precaution before its boot.
    const [precaution] = /cmsh -c '[^']*'/.exec(causes.find(({ kind }) => kind === 'node-off')?.hint) ?? [];
    if (precaution) await this.type(precaution);
    this.fault.set(this.cluster, false);
    this.isBroken = false;
    this.story.push('the fault is repaired');
  }

  async status() {
    await this.cluster.pass(SETTLE_S);
    if (!this.procedure.discardsWrites) this.cluster.write();
    const report = await this.operator.status();
    this.story.push(`status [${report.causes.map(({ kind }) => kind)}]: ${report.advice.reason}`);
    return report;
  }

  async type(command: string) {
    assert(this.typed.length < MOST_COMMANDS, 'too many commands');
    // To bring a quorum back may need an --allow, but no advice gives up data that the person has not given up.
    const added = [...command.matchAll(/--allow (\S+)/g)].filter(([option]) => !this.command.includes(option));
    const isNeeded = ([, risk]) => this.voters.length === 0 && !/newer-data|only-copy/.test(risk);
    assert(added.every(isNeeded), `the advice adds an --allow: ${command}`);
    this.last = await this.operator.type(command);
    this.story.push(describe(command, this.last));
    const outcome = `${command}: ${this.last.error?.message.replace(/\d+ s\b/g, '')}`;
    const isRepeated = this.last.error && this.typed.includes(outcome);
    this.typed.push(outcome);
    assert(!isRepeated, 'a command fails twice in the same way');
    return this.last;
  }

  async checkHealth() {
    const { cluster, voters, members, procedure } = this;
    assert(voters.length === members.length && voters.length >= procedure.voters, `only ${voters} are healthy voters`);
    assert(cluster.write(), 'the cluster takes no write');
    assert((await stageOn(cluster).checkWrites()).hashesEqual, 'the voters have different data');
    const serves = cluster.machines.some(machine => cluster.isApiServerReadyOn(machine));
    assert(serves || !cluster.apiHost?.isOn, 'no API server is ready');
  }

  checkWrites() {
    // This is the documented limit: writes are lost if the only node that has them never comes back.
    const away = this.isBroken && this.procedure.voters === 1 ? this.soleCopies : [];
    const kept = [...keptWrites(this.cluster), ...away];
    assert(
      this.cluster.acknowledged.every(key => kept.includes(key)),
      'an acknowledged write is lost',
    );
  }

  get voters() {
    return this.cluster.healthyVoters.map(({ host }) => host.name);
  }

  get members() {
    return this.cluster.healthyVoters[0]?.data.database.members ?? [];
  }
}

const describe = (command, { error }) => `$ ${command}\n  ${error ? `${error.message} → ${error.hint}` : 'done'}`;
