import { posix } from 'node:path';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Source } from '../core/source.ts';
import type { Validate } from '../core/validate.ts';
import { explain } from '../language/schemas/schema-errors.ts';
import { childOf, entriesIn, entry, type Node, startOf } from '../language/syntax/document.ts';
import { Findings } from '../language/syntax/findings.ts';
import { toJson } from '../language/syntax/to-json.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { isCode } from './adjustable.ts';
import { BASELINE, type Config, noConfig, type Rule } from './config.ts';
import { configSchema, type Severity } from './config-schema.ts';
import { globRisk } from './globs.ts';

/** Parses `quorate.yml`. Reports `yaml-syntax` and `invalid-config`. */
export function readConfig(source: Source, validate: Validate): Outcome<Config> {
  const { value, diagnostics } = parseYaml(source, { hasWords: false });
  if (diagnostics.length > 0) return { diagnostics };
  if (!value) return { value: noConfig, diagnostics: [] };
  const errors = configErrors(value, validate);
  return errors.length > 0 ? { diagnostics: errors } : { value: configOf(value, source), diagnostics: [] };
}

function configErrors(node: Node, validate: Validate): readonly Diagnostic[] {
  const found = new Findings();
  const wording = { what: 'the configuration', part: 'key', root: startOf(node.span.source) };
  for (const f of explain(node, configSchema, validate(toJson(node)), [], wording)) {
    if (f.kind === 'unknown' && f.key !== undefined && isCode(f.key)) {
      found.error('invalid-config', f.span, `\`${f.key}\` cannot be set here, because \`run\` refuses its errors`, {
        hint: 'remove the entry; to accept a finding, use a `# quorate-ignore` comment or the baseline',
      });
    } else found.error('invalid-config', f.span, f.message, { hint: f.hint });
  }
  if (found.diagnostics.length === 0) checkGlobs(node, found);
  return found.diagnostics;
}

/** Checks the globs of every `exclude`, at any depth. */
function checkGlobs(node: Node, found: Findings): void {
  for (const { key, value } of entriesIn(node)) {
    if (key !== 'exclude' || value.kind !== 'list') {
      checkGlobs(value, found);
      continue;
    }
    for (const glob of value.items) {
      const why = globRisk(String(scalar(glob)));
      if (why !== undefined) found.error('invalid-config', glob.span, `this glob is not accepted: ${why}`);
    }
  }
}

function configOf(node: Node, source: Source): Config {
  const here = (path: string): string => (posix.isAbsolute(path) ? path : posix.join(posix.dirname(source.name), path));
  const inventory = scalar(childOf(node, 'inventory'));
  const most = scalar(childOf(node, 'max_warnings'));
  const baseline = scalar(childOf(node, 'baseline'));
  const rules = childOf(node, 'rules');
  const strict = scalar(childOf(node, 'strict'));
  const baselineFile = baseline === true ? BASELINE : baseline;
  return {
    rules: new Map(entriesIn(rules).map(({ key, value }) => [key, ruleOf(value)])),
    exclude: textsOf(childOf(node, 'exclude')),
    strict: typeof strict === 'boolean' ? strict : undefined,
    modules: textsOf(childOf(node, 'modules')).map(here),
    inventory: typeof inventory === 'string' ? here(inventory) : undefined,
    maxWarnings: typeof most === 'number' ? most : undefined,
    baseline: typeof baselineFile === 'string' ? here(baselineFile) : undefined,
  };
}

function ruleOf(node: Node): Rule {
  if (node.kind !== 'map') return { ...severityOf(node), exclude: [] };
  return { ...severityOf(entry(node, 'severity')?.value), exclude: textsOf(entry(node, 'exclude')?.value) };
}

function severityOf(node: Node | undefined): { readonly severity?: Severity } {
  const found = (['error', 'warning', 'off'] as const).find(severity => severity === scalar(node));
  return found ? { severity: found } : {};
}

const scalar = (node: Node | undefined) => (node?.kind === 'scalar' ? node.value : undefined);

function textsOf(node: Node | undefined): readonly string[] {
  return node?.kind === 'list' ? node.items.map(item => String(scalar(item))) : [];
}
