// What to do after a failure or a refusal: a note in words, and commands to choose from.
import { withoutUndefined } from '../without-undefined.ts';
import { type Choice, introduce, type WrittenChoice, withoutRepeats, writeChoice } from './choice.ts';
import type { Caller } from './next-command.ts';

export interface Advice {
  /** The advice that offers no command. It is shown as it is. */
  readonly note?: string | undefined;
  /** The most likely one comes first. */
  readonly choices?: readonly Choice[] | undefined;
  /** A way out that is worse than every choice, and so is named after them. */
  readonly lastResort?: string | undefined;
}

/** Advice as events and views have it. */
export interface WrittenAdvice {
  readonly note?: string;
  readonly choices: readonly WrittenChoice[];
  readonly lastResort?: string;
}

/** Combines the advice of several sources, in their order. A string is a note. */
export function joinAdvice(...parts: readonly (Advice | string | undefined)[]): Advice {
  const all = parts.map(part => (typeof part === 'string' ? { note: part } : part));
  const notes = [...new Set(all.flatMap(advice => advice?.note || []))];
  return {
    note: notes.map((note, index) => (index === 0 ? note : asSentence(note))).join('. ') || undefined,
    choices: all.flatMap(advice => advice?.choices ?? []),
  };
}

export function writeAdvice({ note, choices = [], lastResort }: Advice, caller?: Caller): WrittenAdvice {
  const written = withoutRepeats(choices.map(choice => writeChoice(choice, caller)));
  return withoutUndefined({ note: note || undefined, choices: written, lastResort });
}

/** Writes advice as one line, for the field `hint` of the JSON and for logs. It is undefined if there is no advice. */
export function hintOf(advice: Advice, caller?: Caller): string | undefined {
  const { note, choices, lastResort } = writeAdvice(advice, caller);
  const offers = choices.map(choice => `${introduce(choice)}: ${choice.command}`);
  const hint = [note, ...offers, lastResort].filter(Boolean).join('. ');
  // Like a message, a hint begins in lower case.
  return (note === undefined ? hint.replace(/^./, letter => letter.toLowerCase()) : hint) || undefined;
}

/** Returns the advice of an error in an event. A hint that offers no command, or is from an old journal, is the note. */
export function adviceIn({ advice, hint }: { readonly advice?: WrittenAdvice; readonly hint?: string }): WrittenAdvice {
  return advice ?? withoutUndefined({ note: hint, choices: [] });
}

/** Begins a text with a capital letter. The names of programs, hosts and options keep their spelling. */
export function asSentence(text: string): string {
  if (/^(etcd|quorate|cmsh|ssh|kube|systemd|sudo|rsync)/.test(text)) return text;
  return text.replace(/^[a-z](?=[a-z]*[ :,])/, letter => letter.toUpperCase());
}
