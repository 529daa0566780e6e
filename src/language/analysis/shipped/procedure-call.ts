// Analyzes `include_procedure`, which runs the play of a shipped playbook as one step of another playbook.

import { posix } from 'node:path';
import type { Include } from '../../../core/plan.ts';
import { literalText } from '../../../core/template.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { suggestPlaybooks } from '../../hints/playbook-names.ts';
import type { Located } from '../../syntax/document.ts';
import { playbookIn } from '../../syntax/parsed-files.ts';
import type { PlaySyntax, ProcedureCall } from '../../syntax/tree.ts';
import type { Analysis } from '../analysis.ts';
import type { Param } from '../checked-play.ts';
import { type Context, outermostContext, tagsOf, withLoopOfInclude } from '../context.ts';
import { notHandled } from '../handled-failures.ts';
import { handlersOf } from '../handlers.ts';
import type { PlacedLayer } from '../names/layers.ts';
import { Names } from '../names/names.ts';
import { paramsOfPlay } from './common-params.ts';
import { analyzeInputs } from './procedure-inputs.ts';

/**
 * Analyzes a procedure call along with the procedure's tasks. If the procedure does not exist, reports that and returns
 * no steps.
 */
export function analyzeProcedureCall(context: Context, call: ProcedureCall, id: string): readonly Include[] {
  const { analysis, names, analyzeSteps } = context;
  const { include_procedure: named, name: title, when = [], vars = new Map() } = call.values;
  const play = named && openProcedure(analysis, named);
  if (!named || !play) return [];
  const params = paramsOfPlay(analysis, play, new Set());
  const tags = tagsOf(context, call.values.tags);
  return withLoopOfInclude(context, call, vars, loop =>
    names.within('handed', vars, () => {
      if (title) names.checkTitle(title);
      names.checkConditions(when);
      const procedure = {
        name: named.value,
        hosts: literalText(play.values.hosts) ?? '',
        lowersFaultTolerance: play.values.lowers_fault_tolerance?.value === true,
        vars: play.values.vars ?? new Map(),
        params: analyzeInputs(context, call, named, params),
        checkMode: context.inherited.checkMode,
      };
      const steps = play.sections.flatMap(section => (section.kind === 'steps' ? section.steps : []));
      const inside = contextInside({ ...context, tags }, call, play, params);
      const body = analysis.handling(notHandled, () =>
        analysis.order.called(() => analyzeSteps(inside, steps, `${id}.i`)),
      );
      const step = { id, span: call.map.span, when, vars, tags, file: named.value, body, procedure };
      return [
        {
          kind: 'include',
          mode: 'include',
          ...step,
          ...withoutUndefined({ name: title, loop, noLog: context.inherited.noLog }),
        },
      ];
    }),
  );
}

function openProcedure(analysis: Analysis, { value: name, span }: Located<string>): PlaySyntax | undefined {
  const { files } = analysis;
  const { shipped } = files;
  const file =
    shipped !== undefined && /^[\w-]+$/.test(name) ? playbookIn(files, posix.join(shipped, `${name}.yml`)) : undefined;
  const [play] = file?.tree ?? [];
  if (play?.kind === 'play') return play;
  const inFolder = shipped === undefined ? [] : (files.namesIn?.(shipped) ?? []);
  const known = inFolder.filter(one => one.endsWith('.yml')).map(one => posix.basename(one, '.yml'));
  const hint =
    suggestPlaybooks(name, known) ?? 'to list them: quorate doc playbooks; for a file of your own, use `include_tasks`';
  analysis.error('file-not-found', span, `there is no shipped playbook ${name}`, { hint });
  return undefined;
}

/**
 * Builds a procedure's context. It sees none of the caller's variables and inherits no setting that could disable a
 * check.
 */
function contextInside(caller: Context, call: ProcedureCall, play: PlaySyntax, params: readonly Param[]): Context {
  const { analysis, analyzeSteps } = caller;
  const outer: readonly PlacedLayer[] = [
    { level: 'play', names: play.values.vars ?? new Map() },
    { level: 'params', names: new Map(params.map(({ name, type }) => [name, type])) },
  ];
  const names = new Names(analysis, { outer, isStrict: true });
  const { login, noLog } = caller.inherited;
  const handlers = handlersOf([]);
  return {
    ...outermostContext({ analysis, analyzeSteps, names, handlers, path: [play.map.span.source.name], roots: [] }),
    analyzeNested: caller.analyzeNested,
    entered: [...caller.entered, call.map.span],
    tags: caller.tags,
    inherited: withoutUndefined({ login, noLog }),
    isCalled: true,
  };
}
