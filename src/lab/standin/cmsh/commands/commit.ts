import type { State } from '../../state.ts';
import { type Draft, mergeDraft } from '../drafts.ts';
import { levelOf } from '../location.ts';
import { findProperty, KINDS, propertyKey, readValue } from '../properties.ts';
import { type CommandOutput, failure, notFound, type Session, success } from '../session.ts';
import { listTable, problemTable } from '../tables.ts';
import { type Problem, validateObject } from '../validate.ts';
import { type CommandDescription, takeOptions, texts } from './command.ts';

export const commitCommands: readonly CommandDescription[] = [
  {
    names: ['commit'],
    usage: 'commit [-w|--wait]',
    summary: 'Hand over what was changed: this object, at mode level all of the mode',
    run: (session, words) => {
      const { illegal } = takeOptions(texts(words), ['-w', '--wait'], []);
      return illegal === undefined ? commit(session) : failure(`Illegal option: ${illegal}`);
    },
  },
  {
    names: ['refresh'],
    usage: 'refresh',
    summary: 'Drop what was changed here and read again',
    run: session => {
      const drafts = inScope(session);
      session.drafts.forget(drafts);
      // If the current object was never committed, it no longer exists, so go back to its mode.
      if (drafts.some(draft => draft.committedName === undefined && draft.object.name === session.location.object)) {
        const { mode } = session.location;
        session.location = mode === undefined ? {} : { mode };
      }
      return success();
    },
  },
  {
    names: ['modified'],
    usage: 'modified',
    summary: 'What is not committed',
    run: session => {
      const sign = (draft: Draft): string => {
        if (draft.removed) return '-';
        return draft.committedName === undefined ? '+' : '~';
      };
      const rows = session.drafts.dirty().map(draft => [sign(draft), KINDS[draft.kind].typeName, draft.object.name]);
      const columns = [
        { header: 'State', width: 6 },
        { header: 'Type', width: 24 },
        { header: 'Name', width: 0 },
      ];
      const { noHeaders } = session.state.faults;
      return success(rows.length === 0 ? '' : listTable(columns, rows, { headers: !noHeaders, cellWidth: 0 }));
    },
  },
  {
    names: ['validate'],
    usage: 'validate',
    summary: 'What a commit would find wrong',
    run: session => {
      const state = structuredClone(session.state);
      const outcome = mergeAndValidate(state, inScope(session), false);
      return outcome.failed ? outcome : success();
    },
  },
];

/** Returns the drafts that a commit covers: those of the current object or mode, or all at the main level. */
function inScope(session: Session): Draft[] {
  return session.drafts.dirty(session.location.mode, session.location.object);
}

async function commit(session: Session): Promise<CommandOutput> {
  const drafts = inScope(session);
  if (drafts.length === 0) return success();
  if (session.passiveHost !== undefined)
    return failure('This is the passive head node: changes are made on the active one');
  let outcome = success();
  session.state = await session.store.update(state => {
    letOtherEditorIn(state);
    outcome = mergeAndValidate(state, drafts, state.faults.commitLosesChange);
    if (!outcome.failed) state.commits += 1;
    return !outcome.failed;
  });
  if (outcome.failed) {
    session.state = await session.store.load();
    return outcome;
  }
  session.drafts.forget(drafts);
  const level = levelOf(session.location);
  return level === 'mode' || level === 'main' ? success(summarise(drafts)) : success();
}

function mergeAndValidate(state: State, drafts: readonly Draft[], loseOne: boolean): CommandOutput {
  for (const draft of drafts) if (!mergeDraft(state, draft, loseOne)) return notFound(draft.kind, draft.object.name);
  const problems: Problem[] = drafts
    .filter(draft => !draft.removed)
    .flatMap(draft => validateObject(state, draft.kind, draft.object));
  return problems.length === 0 ? success() : failure(problemTable(problems, !state.site.includes('cmsh-forms')));
}

/** Summarizes a commit for each kind of object: `Successfully committed 2 ConfigurationOverlays`. */
function summarise(drafts: readonly Draft[]): string {
  const lines: string[] = [];
  for (const kind of new Set(drafts.map(draft => draft.kind))) {
    const ofKind = drafts.filter(draft => draft.kind === kind);
    const removed = ofKind.filter(draft => draft.removed).length;
    if (removed > 0) lines.push(`Successfully removed ${removed} ${KINDS[kind].typeName}s`);
    lines.push(`Successfully committed ${ofKind.length - removed} ${KINDS[kind].typeName}s`);
  }
  return lines.join('\n');
}

/** Implements the fault `otherEditor`: somebody else's commit lands just before this one. */
function letOtherEditorIn(state: State): void {
  const [name, key = '', value = ''] = state.faults.otherEditor.split(':');
  const overlay = state.objects.configurationoverlay.find(candidate => candidate.name === name);
  const property = findProperty('configurationoverlay', key);
  if (overlay === undefined || property === undefined) return;
  const read = readValue(property, value.split(','));
  if ('value' in read) overlay.values[propertyKey(property)] = read.value;
  state.faults.otherEditor = '';
}
