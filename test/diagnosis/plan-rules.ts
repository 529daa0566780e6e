// The rules that every plan of `quorate status` must obey, judged by what it prints.
import type { StatusReport } from '../../src/diagnosis/report.ts';

const RESTORE = /quorate run restore-cluster[^.]*(\.\S[^.]*)*/;

export function flawsOfPlans({ plan, fallback }: StatusReport): readonly string[] {
  return [plan, fallback?.plan ?? []].flatMap(steps => steps.flatMap((_, at) => flawsOfStep(steps, at)));
}

function flawsOfStep(steps: StatusReport['plan'], at: number): readonly string[] {
  const { action, command, hint = '' } = steps[at];
  const earlier = steps.slice(0, at).map(step => step.action);
  const printed = command ?? RESTORE.exec(hint)?.[0] ?? '';
  const above = [...earlier, action, command ? '' : hint.slice(0, hint.indexOf(printed))].join('\n');
  const lost = /-e lost=(\S+)/.exec(printed)?.[1].replaceAll(',', ', ');
  const givesUpData = /--allow (newer-data|only-copy)/.test(printed);
  const isFromLaterSnapshot = /^restore the cluster on .* from that snapshot/.test(action);
  const laterSave = steps.slice(at + 1).some(step => step.action.startsWith('save the data'));
  return [
    lost && !above.includes(`make sure that ${lost} `) && 'declares nodes lost that nobody has switched off',
    givesUpData && !above.includes('gives up') && 'does not say which data it gives up',
    isFromLaterSnapshot && !earlier.some(one => one.startsWith('save the data')) && 'restores data that were not saved',
    /^quorate run (re(move|place|store)|cancel)-/.test(command ?? '') && laterSave && 'comes before the data are saved',
  ]
    .filter(Boolean)
    .map(flaw => `"${action}" ${flaw}`);
}
