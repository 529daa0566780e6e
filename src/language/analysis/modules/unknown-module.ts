import type { Fix } from '../../../core/diagnostic.ts';
import type { Module } from '../../../core/module.ts';
import type { Span } from '../../../core/source.ts';
import { certainCorrection, nearMiss } from '../../hints/did-you-mean.ts';
import { spellingFix } from '../../hints/fixes.ts';
import { at, keysOf } from '../../schemas/schema-walk.ts';
import type { Entry, Node } from '../../syntax/document.ts';
import { withoutPrefix } from '../../syntax/prefix.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import type { Analysis } from '../analysis.ts';
import type { Context } from '../context.ts';
import { ansibleModuleNames, isAnsibleModule } from './ansible-modules.ts';
import { absentModule, deferToRun } from './optional.ts';

/** Returns the names of the modules that a hint may suggest. */
function offeredModules({ modules }: Analysis): readonly string[] {
  return [...modules].flatMap(([name, { isInternal }]) => (isInternal ? [] : [name]));
}

/** Reports an unknown module. The name of an Ansible module is never treated as a typo of one of ours. */
export function reportUnknownModule(analysis: Analysis, { key, keySpan, value }: Entry): void {
  const name = withoutPrefix(key);
  const problem = analysis.problemOf(name);
  if (problem?.code === 'unknown-module') {
    const doubt = problem.isUnsupported && 'unsupported';
    analysis.error(problem.code, keySpan, problem.why, { hint: problem.hint, doubt });
  }
  if (problem) return;
  const similar = nearMiss(name, offeredModules(analysis));
  const isLeftOut = analysis.lacksRoles && similar === undefined;
  const report = isLeftOut ? analysis.warning : analysis.error;
  report.call(analysis, 'unknown-module', keySpan, `there is no module \`${name}\``, {
    doubt: isLeftOut || analysis.mayStayUnread ? 'not-checked' : undefined,
    absent: { kind: 'module', name },
    fix: !isAnsibleModule(name) ? respeltModule(analysis, key, keySpan, value) : undefined,
    hint: isAnsibleModule(name)
      ? `it is a module of Ansible that is not here: use \`command\`, or begin one of your own with \`quorate new module ${name.replace(/^.*\./, '')}\``
      : (similar ?? `see \`quorate doc\` for those there are; \`quorate new module ${name}\` begins one of your own`),
  });
}

/** Returns a failing placeholder for a missing module, if its task may never run. */
export function standInFor(
  context: Context,
  { key, keySpan }: Entry,
  when: readonly TypedTemplate[],
): Module | undefined {
  const { analysis } = context;
  const name = withoutPrefix(key);
  const problem = analysis.problemOf(name);
  if (problem && problem.code !== 'unknown-module') return undefined;
  const message = problem?.why ?? `there is no module \`${name}\``;
  const known = isAnsibleModule(name)
    ? []
    : [...analysis.modules.keys(), ...ansibleModuleNames.filter(one => one[0] === name[0])];
  const lacking = {
    code: 'unknown-module',
    name,
    span: keySpan,
    message,
    known,
    absent: { kind: 'module', name },
    isUnsupported: problem?.isUnsupported,
  } as const;
  return deferToRun(context, when, lacking) ? absentModule(lacking, problem?.hint) : undefined;
}

/** Offers a spelling fix only if the suggested module accepts the task's parameters. */
function respeltModule(analysis: Analysis, key: string, span: Span, given: Node): Fix | undefined {
  const fix = spellingFix(span, key, offeredModules(analysis));
  const module = analysis.modules.get(withoutPrefix(fix?.replacement.replaceAll(/['"]/g, '') ?? ''));
  if (!fix || !module) return undefined;
  const params = keysOf(at(module.params, []));
  const isTaken = (param: string): boolean => params.includes(param) || certainCorrection(param, params) !== undefined;
  if (given.kind === 'map') return given.entries.every(one => isTaken(one.key)) ? fix : undefined;
  return given.kind === 'scalar' && (given.value === null || module.freeForm !== undefined) ? fix : undefined;
}
