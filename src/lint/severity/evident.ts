// An undefined variable usually comes from an inventory or `-e`, which lint does not see. In these cases, the files
// themselves show a mistake.
import type { Diagnostic } from '../../core/diagnostic.ts';
import type { CheckedPlay } from '../../language/analysis/checked-play.ts';

/** Marks a role's missing argument, and a variable that only another play of the playbook defines. */
export function withEvidence(findings: readonly Diagnostic[], plays: readonly CheckedPlay[]): readonly Diagnostic[] {
  const missing = new Set(findings.flatMap(({ code, absent }) => (code === 'missing-parameter' && absent?.name) || []));
  // The uses of a missing argument inside its role have the same cause.
  const isConsequence = ({ code, absent }: Diagnostic): boolean =>
    code === 'undefined-name' && missing.has(absent?.name ?? '');
  return findings.map(finding => (isConsequence(finding) ? { ...finding, isMinor: true } : marked(finding, plays)));
}

function marked(finding: Diagnostic, plays: readonly CheckedPlay[]): Diagnostic {
  const { code, absent } = finding;
  if (absent?.kind !== 'variable' || absent.isEvident) return finding;
  const evident: Diagnostic = { ...finding, absent: { ...absent, isEvident: true } };
  if (code === 'missing-parameter') return evident;
  if (code !== 'undefined-name') return finding;
  const defining = plays.flatMap(({ vars, fileVars }) => vars.get(absent.name) ?? fileVars.get(absent.name) ?? []);
  // A variable that refers to its own name expects a value from outside.
  const [definition] = defining.filter(one => !one.uses().some(({ name }) => name === absent.name));
  if (!definition) return finding;
  return {
    ...evident,
    meant: undefined,
    hint: 'only another play defines it, and the variables of a play end with that play',
    related: [{ span: definition.span, message: 'defined here' }],
  };
}
