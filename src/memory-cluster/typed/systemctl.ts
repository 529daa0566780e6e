// Simulates the questions that users ask systemctl. The model's own systemctl only shows properties and acts.
import { type Exit, failed, lines } from '../commands/program.ts';
import { inModel, linesOf, type Terminal, type TypedProgram } from './terminal.ts';

/** The questions about a unit: the property that each prints, its value for yes, and the exit status for no. */
const UNIT_QUESTIONS = new Map([
  ['is-active', { property: 'ActiveState', yes: 'active', no: 3 }],
  ['is-enabled', { property: 'UnitFileState', yes: 'enabled', no: 1 }],
  ['is-failed', { property: 'ActiveState', yes: 'failed', no: 1 }],
]);

export const systemctl: TypedProgram = async (words, terminal) => {
  const [verb = '', unit, ...others] = words.filter(word => !word.startsWith('-'));
  if (verb === 'show' && !words.some(word => word.startsWith('--property='))) return undefined;
  // The model acts on one unit only.
  if (others.length > 0) return undefined;
  if (verb === 'status') return unit === undefined ? undefined : statusOf(await readProperties(terminal, unit));
  const question = UNIT_QUESTIONS.get(verb);
  if (!question) return await inModel(terminal, ['systemctl', ...words]);
  const state = (await readProperties(terminal, unit ?? '')).get(question.property) ?? '';
  const isQuiet = words.includes('--quiet') || words.includes('-q');
  return { code: state === question.yes ? 0 : question.no, stdout: isQuiet ? '' : `${state}\n`, stderr: '' };
};

async function readProperties(terminal: Terminal, unit: string): Promise<ReadonlyMap<string, string>> {
  const shown = await inModel(terminal, ['systemctl', 'show', unit]);
  return new Map(linesOf(shown?.stdout ?? '').map(line => [line.replace(/=.*/, ''), line.replace(/^\w+=/, '')]));
}

/** Prints the head of `systemctl status`, without its times, processes and log. */
function statusOf(properties: ReadonlyMap<string, string>): Exit {
  const { Id, LoadState, FragmentPath, UnitFileState, ActiveState, SubState, Result } = Object.fromEntries(properties);
  if (LoadState === 'not-found') return failed(4, `Unit ${Id} could not be found.`);
  const mark = { inactive: '○', failed: '×' }[ActiveState ?? ''] ?? '●';
  const stdout = lines([
    `${mark} ${Id}`,
    `     Loaded: ${LoadState} (${FragmentPath}; ${UnitFileState}; preset: enabled)`,
    `     Active: ${ActiveState} (${ActiveState === 'failed' ? `Result: ${Result}` : SubState})`,
  ]);
  return { code: ActiveState === 'active' ? 0 : 3, stdout, stderr: '' };
}
