// A test's stubbed answers for the commands, modules and lookups that the in-memory cluster does not simulate.

import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { matchesStars } from '../../core/ansible/wildcards.ts';
import type { StampedEvent } from '../../core/event.ts';
import { joinWithAnd } from '../../core/units/lists.ts';
import type { Json } from '../../core/value.ts';
import type { Assumption } from '../assumptions.ts';
import { type Problem, TestFailure, type UnstubbedCall } from '../problem.ts';
import type { WrittenStub } from '../schema.ts';

export type Params = Readonly<Record<string, Json>>;

/** Modules and lookups match with or without the name of their collection. */
export const shortName = (name: string): string => name.replace(/^.*\./, '');

export class Stubs {
  /**
   * The error for the first command, module or lookup that the test has no answer for. It is kept because an expression
   * can swallow it.
   */
  missing: TestFailure | undefined;
  /** A task of this trial that failed in a way that may only be due to the limits of the model. */
  doubt: UnstubbedCall | undefined;
  /** Answers that count after the test's own, while a trial is repeated to find further missing ones. */
  provisional: readonly WrittenStub[] = [];
  readonly #own: readonly WrittenStub[];
  readonly #uses = new Map<string, number>();
  /** The answers that any trial has used, each with the hosts on which it was used. A lookup has no host. */
  readonly #used = new Map<WrittenStub, Set<string>>();

  constructor(answers: readonly WrittenStub[]) {
    this.#own = answers;
  }

  get #answers(): readonly WrittenStub[] {
    return [...this.#own, ...this.provisional];
  }

  /** Resets the usage counts and the recorded error for a new trial. */
  reset(): void {
    this.#uses.clear();
    this.missing = undefined;
    this.doubt = undefined;
  }

  /** Lists the test's answers, each as used or unused by the trials so far. */
  assumptions(): readonly Assumption[] {
    return this.#own.map(answer => {
      const { name, text } = describe(answer);
      const hosts = this.#used.get(answer);
      if (hosts) return { kind: 'answered', name, text: text + onHosts([...hosts].sort()) };
      return { kind: 'unused', name, text: `the answer for ${text}${onHosts(answer.host ? [answer.host] : [])}` };
    });
  }

  hasModule(name: string): boolean {
    return this.#answers.some(({ module }) => module !== undefined && shortName(module) === shortName(name));
  }

  /**
   * Returns the first answer that fits this task, even if it is used up. It counts as used, because it keeps the real
   * module from running, also in check mode, where its result is never asked for.
   */
  peekForTask(host: string, name: string, given: Params): WrittenStub | undefined {
    const answer = this.#answers.find(one => isForTask(one, name, given) && isForHost(one, host));
    if (answer) this.#noteUse(answer, host);
    return answer;
  }

  /** Finds the stubbed answer for a command. `forms` are the alternative spellings of that command. */
  forCommand(host: string, forms: readonly string[]): WrittenStub | undefined {
    const fits = ({ command }: WrittenStub): boolean =>
      command !== undefined && forms.some(form => matchesStars(command.trim(), form.trim()));
    return this.#take(host, `\`${forms[0]}\``, fits);
  }

  forModule(host: string, name: string, given: Params): WrittenStub {
    const answer = this.#take(host, `the module ${name}`, one => isForTask(one, name, given));
    return answer ?? this.fail(`the module ${name} on ${host}`, { module: name, result: { changed: true } });
  }

  forLookup(name: string, given: string): Json {
    const answer = this.#answers.find(
      ({ lookup = '', term = '*' }) => shortName(lookup) === shortName(name) && matchesStars(term, given),
    );
    if (!answer) return this.fail(`the lookup ${name}`, { lookup: name, term: given, value: '' });
    this.#used.set(answer, new Set());
    return answer.value ?? null;
  }

  /** Fails the trial because an answer is missing, and shows the YAML to add to the test. */
  fail(text: string, example: WrittenStub): never {
    this.missing ??= new TestFailure(missingStubs([{ text, example }]));
    throw this.missing;
  }

  #noteUse(answer: WrittenStub, host: string): void {
    this.#used.set(answer, new Set(this.#used.get(answer)).add(host));
  }

  #take(host: string, question: string, fits: (answer: WrittenStub) => boolean): WrittenStub | undefined {
    const fitting = [...this.#answers.entries()].filter(([, one]) => fits(one) && isForHost(one, host));
    for (const [index, answer] of fitting) {
      const uses = this.#uses.get(`${index} ${host}`) ?? 0;
      if (uses === answer.times) continue;
      this.#uses.set(`${index} ${host}`, uses + 1);
      this.#noteUse(answer, host);
      return answer;
    }
    if (fitting.length === 0) return undefined;
    this.missing ??= new TestFailure({ message: `${question} ran on ${host} more often than \`times\` allows` });
    throw this.missing;
  }
}

/** Describes missing answers, with the lines to add to the test. */
export function missingStubs(questions: readonly [UnstubbedCall, ...UnstubbedCall[]]): Problem {
  const [question] = questions;
  const lines = stringify({ answers: questions.map(({ example }) => example) }, { lineWidth: 0 }).trimEnd();
  const texts = questions.map(({ text }) => text);
  const message =
    texts.length === 1
      ? `the test has no answer for ${question.text}`
      : `the test has no answer for these:\n${texts.join('\n')}`;
  return { message, hint: `add these lines to the test, with what a real host would answer:\n${lines}`, question };
}

/** The modules that fail if a file, folder or unit is missing. */
const OF_HOST_STATE = /^(?:copy|fetch|file|service|slurp|systemd(?:_service|_check)?|template)$/;

/** Adds a hint if a task may have failed only because an answered task before it has created nothing. */
export function withHintOnEffects(problems: readonly Problem[], events: readonly StampedEvent[]): readonly Problem[] {
  const failed = events.findLast(event => event.type === 'ended' && event.status === 'failed');
  const last = problems.at(-1);
  if (failed?.type !== 'ended' || !OF_HOST_STATE.test(shortName(failed.where.module)) || !last || last.hint)
    return problems;
  const hint =
    'an answered task creates nothing; if one would have created what is missing, add that to `given.files` or `given.services`';
  return problems.with(-1, { ...last, hint });
}

function describe({ command, module, lookup = '' }: WrittenStub): Pick<Assumption, 'name' | 'text'> {
  if (command !== undefined) return { name: command, text: `\`${command.trim().replace(/\n.*/s, ' …')}\`` };
  return module === undefined
    ? { name: lookup, text: `the lookup ${lookup}` }
    : { name: module, text: `the module ${module}` };
}

const onHosts = (hosts: readonly string[]): string => (hosts.length === 0 ? '' : ` on ${joinWithAnd(hosts)}`);

const isForHost = ({ host: wanted = '*' }: WrittenStub, host: string): boolean =>
  matchesStars(wanted === 'localhost' ? 'headnode' : wanted, host);

function isForTask({ module = '', params = {} }: WrittenStub, name: string, given: Params): boolean {
  const hasParams = Object.entries(params).every(([key, wanted]) => isLike(wanted, given[key]));
  return shortName(module) === shortName(name) && hasParams;
}

function isLike(wanted: Json, given: Json | undefined): boolean {
  if (typeof wanted !== 'string') return isDeepStrictEqual(wanted, given);
  return given !== undefined && [given].flat().some(one => matchesStars(wanted, String(one)));
}
