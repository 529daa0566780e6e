import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { codes } from '../core/codes.ts';
import type { Module } from '../core/module.ts';
import { type RiskEntry, risks } from '../core/risk-names.ts';
import { compareTexts } from '../core/value.ts';
import type { Io } from '../io/io.ts';
import { printDiagnostics } from '../io/print-diagnostics.ts';
import type { Playbook } from '../language/analysis/analyze-playbook.ts';
import { filters } from '../language/runtime/filters/all.ts';
import { functions } from '../language/runtime/functions.ts';
import { lookups } from '../language/runtime/lookups/all.ts';
import { lookupFunctions } from '../language/runtime/lookups/lookup-functions.ts';
import { methods } from '../language/runtime/methods/all.ts';
import { tests } from '../language/runtime/tests/all.ts';
import { ansibleModule } from '../modules/ansible/ansible-module.ts';
import { modules } from '../modules/index.ts';
import { playbookNames } from '../platforms/shipped-playbooks.ts';
import { loadPlaybook } from '../project/playbook.ts';
import { ansibleModules } from './ansible-reference.ts';
import { ARTICLE_TITLE, articleReference } from './article.ts';
import { remedies } from './code-remedies.ts';
import { causesOf, findingKinds, findingReference } from './finding-reference.ts';
import { keywordMeanings, keywordReference } from './keyword-reference.ts';
import { asMarkdown, describeGoalAndPlatforms, headOf } from './playbook-reference.ts';
import { inputsReference, moduleReference } from './reference.ts';
import { describeRisk } from './risk-reference.ts';
import { testTopics } from './test-reference.ts';
import { type Callable, callableReference, lookupReference } from './vocabulary-reference.ts';

/** The kinds of entries in `quorate doc`, in the order of its list, with the plural that names a list. */
export const kinds = {
  playbook: 'playbooks',
  guide: 'guides',
  module: 'modules',
  ansible: 'modules of Ansible',
  keyword: 'keywords',
  filter: 'filters',
  test: 'tests',
  lookup: 'lookups',
  function: 'functions',
  method: 'methods',
  testing: 'tests of playbooks',
  risk: 'risks',
  code: 'codes',
  finding: 'findings',
} as const;

export type Kind = keyof typeof kinds;

/** An entry of the reference. */
export interface DocEntry {
  readonly kind: Kind;
  readonly name: string;
  readonly aliases: readonly string[];
  /** A one-sentence description of the entry. */
  readonly summary: string;
  /** True if the entry is shown only to those who ask for it by name. */
  readonly isUnlisted?: boolean;
  /** Returns Markdown. If the subject can't be read, prints why and returns undefined. */
  reference(): Promise<string | undefined>;
  /** Returns text to paste into a playbook or a shell. */
  snippet?(): Promise<string | undefined>;
}

const articleEntry: DocEntry = {
  kind: 'guide',
  name: 'article',
  aliases: [],
  summary: `The playbook for each scenario and section of "${ARTICLE_TITLE}".`,
  reference: async () => articleReference(),
};

/** Returns all built-in reference entries, ordered by kind and name. */
export async function docEntries(io: Io): Promise<readonly DocEntry[]> {
  const callables = (kind: Kind, all: readonly Callable[]): readonly DocEntry[] =>
    all.map(one => ({
      kind,
      name: one.name,
      aliases: one.aliases ?? [],
      summary: one.summary,
      reference: async () => callableReference(one, name => `## ${name} (${kind})`),
    }));
  const entries = [
    articleEntry,
    ...modules.map(moduleEntry),
    ...ansibleModules(modules).map(
      ({ name, traits }): DocEntry => ({ ...moduleEntry(ansibleModule({ name, traits })), kind: 'ansible' }),
    ),
    ...(await shippedPlaybooks(io)),
    ...[...keywordMeanings()].map(([name, meanings]): DocEntry => {
      const summary = meanings[0]?.about ?? '';
      return { kind: 'keyword', name, aliases: [], summary, reference: async () => keywordReference(name, meanings) };
    }),
    ...callables('filter', filters),
    ...callables('test', tests),
    ...lookups.map(
      (lookup): DocEntry => ({
        kind: 'lookup',
        name: lookup.name,
        aliases: [lookup.name, ...(lookup.aliases ?? [])].flatMap(name => [name, `with_${name}`]),
        summary: lookup.summary,
        reference: async () => lookupReference(lookup, `## ${lookup.name} (lookup)`),
      }),
    ),
    ...callables('function', [...functions, ...lookupFunctions]),
    ...callables('method', methods),
    ...testTopics().map(
      ({ name, summary, text }): DocEntry => ({
        kind: 'testing',
        name,
        aliases: [],
        summary,
        reference: async () => `## ${name} (testing)\n\n${text}\n`,
      }),
    ),
    ...Object.entries(risks).map(([name, risk]) => riskEntry(name, risk)),
    ...Object.entries(codes).map(([name, meaning]) => codeEntry(io, name, meaning)),
    ...findingKinds().map(
      (name): DocEntry => ({
        kind: 'finding',
        name,
        aliases: [],
        summary: causesOf(name)[0] ?? '',
        reference: async () => findingReference(name, `## ${name} (finding)`),
      }),
    ),
  ];
  const order = Object.keys(kinds);
  return entries.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind) || compareTexts(a.name, b.name));
}

export function moduleEntry(module: Module): DocEntry {
  return {
    kind: 'module',
    name: module.name,
    aliases: [`ansible.builtin.${module.name}`],
    summary: module.summary,
    isUnlisted: module.isInternal === true,
    reference: async () => moduleReference(module),
    snippet: async () => `${module.examples[0]?.yaml ?? `- ${module.name}:`}\n`,
  };
}

function riskEntry(name: string, risk: RiskEntry): DocEntry {
  const { summary, page } = risk;
  const accepting = `\`--allow ${name}\` accepts this risk for one run. The manual has more in docs/${page}.`;
  const text = [`## ${name} (risk)`, describeRisk(name, risk), accepting].join('\n\n');
  return { kind: 'risk', name, aliases: [], summary, reference: async () => `${text}\n` };
}

/** Builds the reference entry for an error code. It includes the examples of a lint code, or else what helps. */
function codeEntry(io: Io, name: string, meaning: string): DocEntry {
  const inLint = async (): Promise<string | undefined> => {
    const page = await readFile(join(io.packageRoot, 'docs', 'reference', 'lint.md'), 'utf8');
    const section = page.split(/^## /m).find(text => text.startsWith(`${name}\n`));
    return section?.replace(/^.*/, `## ${name} (code)`);
  };
  const text = [`## ${name} (code)`, meaning, remedies.get(name)].filter(Boolean).join('\n\n');
  return {
    kind: 'code',
    name,
    aliases: [],
    summary: meaning,
    reference: async () => (await inLint()) ?? `${text}\n`,
  };
}

async function shippedPlaybooks(io: Io): Promise<readonly DocEntry[]> {
  return await Promise.all(
    playbookNames.map(async name => {
      const path = join(io.packageRoot, 'playbooks', `${name}.yml`);
      const origin = `\n${describeGoalAndPlatforms(name)}\n\nIts file is \`${path}\`. To add steps of your own, call it with \`include_procedure: ${name}\`.\n`;
      return playbookEntry(io, name, await readFile(path, 'utf8'), origin);
    }),
  );
}

/** Returns the entry of a playbook by its path; undefined if there is no such file. */
export async function playbookAt(io: Io, path: string): Promise<DocEntry | undefined> {
  const text = await readFile(resolve(io.cwd, path), 'utf8').catch(() => undefined);
  return text === undefined ? undefined : playbookEntry(io, path, text);
}

function playbookEntry(io: Io, name: string, text: string, origin = ''): DocEntry {
  const head = headOf(text);
  const read = async (): Promise<Playbook | undefined> => {
    const { value, diagnostics } = await loadPlaybook(io, name);
    await printDiagnostics(io, diagnostics);
    return value;
  };
  return {
    kind: 'playbook',
    name,
    aliases: [],
    summary: `${head.split(/\.\s/)[0] ?? ''}`.replaceAll('\n', ' '),
    reference: async () => {
      const playbook = await read();
      const inputs = playbook && inputsReference(playbook);
      return inputs === undefined
        ? undefined
        : `## ${name}\n\n${asMarkdown(head)}\n${origin}${inputs === '' ? '' : `\n${inputs}`}`;
    },
    snippet: async () => {
      const playbook = await read();
      return playbook && commandLine(name, playbook);
    },
  };
}

/** Returns a command line with the required inputs, except secret ones, which `run` asks for. */
function commandLine(name: string, { plays }: Playbook): string {
  const params = new Map(plays.flatMap(play => play.params).map(param => [param.name, param]));
  const needed = [...params.values()].filter(param => !param.default);
  const given = needed.filter(param => !param.secret).map(param => `-e ${param.name}=${param.name.toUpperCase()}`);
  const asked = needed.filter(param => param.secret).map(param => param.name);
  const comment = asked.length > 0 ? `# secret, asked for at the terminal: ${asked.join(', ')}\n` : '';
  return `${comment}${['quorate run', name, ...given].join(' ')}\n`;
}
