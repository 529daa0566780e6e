import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { act, type Module, observe } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { readCommand } from '../../host/read-command.ts';
import { type Action, actions } from './actions.ts';
import { type Bridge, BridgeError, type ModuleTraits, type PackedModule } from './bridge.ts';
import type { ModuleResult } from './module-result.ts';
import { exclusionFindings } from './parameter-rules.ts';
import { paramsSchema, paramsValidator, undocumentedFindings } from './parameters.ts';
import { runPacked } from './run-module.ts';
import { filesAt, withSentFiles } from './sent-files.ts';
import type { ModuleInvocation } from './work.ts';

/** The available information about an Ansible module. */
export interface AnsibleModuleInfo {
  /** The module's name as written in the playbook. */
  readonly name: string;
  /** Absent if only the module's name is known. */
  readonly traits?: ModuleTraits | undefined;
  /** Without a bridge, the module can be validated but not run. */
  readonly bridge?: Bridge;
}

type Params = Readonly<Record<string, Json>>;
const asMap = (params: object): Params => Object.fromEntries(Object.entries(params));

/** Modules that change nothing, besides those whose names end with `_info` or `_facts`. */
const READERS = /^(?:find|getent|setup|\w+_(?:info|facts))$/;

/** Modules that take a free-form string, as `command` does. */
const TAKES_TEXT = /(?:^|\.)win_(?:command|shell)$/;

/** Wraps an Ansible module as a quorate module. */
export function ansibleModule(foreign: AnsibleModuleInfo): Module {
  const { name, traits } = foreign;
  const parameters = parametersIn(foreign);
  const common = {
    name,
    summary: `Runs Ansible's module ${traits?.name ?? name}.`,
    description: `All about it: \`ansible-doc ${name}\`. How quorate runs it: [the manual](../ansible.md#ansibles-modules).`,
    params: paramsSchema(parameters),
    returns: Type.Object({}, { additionalProperties: true }),
    examples: [],
    failureKeeps: true,
    setsFacts: 'as-named',
    secretsIn: (params: object) => secretsIn(asMap(params), new Set(traits?.no_log)),
    ...withoutUndefined({
      freeForm: TAKES_TEXT.test(name) ? '_raw_params' : undefined,
      checksItself: foreign.bridge ? true : undefined,
    }),
    lint: (params: Params) =>
      traits ? [...exclusionFindings(traits, params), ...undocumentedFindings(traits, params)] : [],
  } as const;
  // Without a check mode, a module cannot be kept from changing something.
  const onlyReads = READERS.test(name.replace(/^.*\./, '')) && traits?.check_mode !== 'none';
  const module = onlyReads ? reader(common, foreign) : changer(common, foreign);
  return { ...module, checkParams: paramsValidator(parameters, traits?.action === false ? traits : undefined) };
}

/**
 * Returns the documented parameters with corrections. For example, `name` of `package` may be a list, because it is
 * passed on to the package manager's module.
 */
function parametersIn({ name, traits }: AnsibleModuleInfo): ModuleTraits['parameters'] {
  const parameters = traits?.parameters ?? {};
  // The documentation of a project's own module is often behind its code.
  if (/^(?:ansible\.legacy\.)?\w+$/.test(traits?.name ?? ''))
    return Object.fromEntries(
      Object.entries(parameters).map(([key, { choices: _, ...parameter }]) => [key, parameter]),
    );
  const isPackage = name.replace(/^.*\./, '') === 'package' && parameters.name !== undefined;
  if (isPackage) return { ...parameters, name: { ...parameters.name, type: 'raw' } };
  // The documentation marks `name` as required, but `update_cache` alone is enough.
  const isOptional = /(?:^|\.)dnf5?$/.test(name) && parameters.name !== undefined;
  return isOptional ? { ...parameters, name: { ...parameters.name, required: false } } : parameters;
}

type Common = Omit<Parameters<typeof observe>[0], 'foresees' | 'observe'>;

function reader(common: Common, foreign: AnsibleModuleInfo): Module {
  return observe({
    ...common,
    foresees: false,
    async observe(probe, params) {
      const result = await runInCheckMode(foreign, probe, { module: foreign.name, params: asMap(params) });
      if (!result) throw new Failure('task-failed', `${foreign.name} has no check mode`);
      return result;
    },
  });
}

/**
 * Wraps an Ansible module that may make changes. Its effect is unknown, so the guards compare the membership before and
 * after it, as for a command.
 */
function changer(common: Common, foreign: AnsibleModuleInfo): Module {
  const { name, traits } = foreign;
  const action = actionOf(foreign);
  const hasCheckMode = traits?.check_mode === 'full' || action.hasCheckMode === true;
  const isRead = (params: object): boolean => traits?.name === 'ansible.builtin.uri' && isPlainGet(asMap(params));
  const sent = (params: Params) => action.sends?.(params) ?? [];
  return act({
    ...common,
    description: `${hasCheckMode ? 'In check mode, it shows what it would change.' : 'Check mode skips it.'} ${common.description}`,
    guarded: false,
    isOfAnsible: true,
    foreseesExactly: params => hasCheckMode && !refreshesPackageLists(asMap(params)),
    // Modules with a check mode compare before they change something, so they can be run again.
    repeat: params => (hasCheckMode || traits?.check_mode === 'partial' || isRead(params) ? 'safe' : 'never'),
    changes: params => (isRead(params) ? 'no' : 'unknown'),
    risks: params => (isRead(params) ? [] : [{ kind: 'opaque', command: name }]),
    localFiles: params => filesAt(params, sent(params)),
    done: async (probe, params) => await action.done?.(asMap(params), probe),
    async foresee(probe, params, isAsked) {
      const canForesee = hasCheckMode || (isAsked && traits?.check_mode !== 'none');
      if (!canForesee || sent(asMap(params)).length > 0) return undefined;
      return await runInCheckMode(foreign, probe, await workOf(name, action, asMap(params), probe));
    },
    async apply(host, params) {
      const work = await workOf(name, action, asMap(params), host);
      const place = work.on === undefined ? host : host.peer(work.on, { becomes: false });
      return await withSentFiles(host, work.params, sent(work.params), async given => {
        const packed = await pack(foreign, work.module);
        return await runPacked(packed, given, { name, host: place, start: place.run.bind(place), check: false });
      });
    },
  });
}

/** A check mode does not fetch new lists of packages, so it would miss the updates that they bring. */
function refreshesPackageLists(params: Params): boolean {
  const asked = ['update_cache', 'update-cache', 'expire-cache', 'refresh', 'cache_valid_time'].map(
    name => params[name],
  );
  return asked.some(value => value !== undefined && !/^(?:false|no|off|n|f|0|null)$/i.test(String(value)));
}

/** A request of `uri` that sends nothing and saves nothing only reads, as the same one of curl does. */
function isPlainGet({ url, method = 'GET', body, src, dest }: Params): boolean {
  // A task whose parameters are not known yet has no URL either.
  return url !== undefined && /^(?:GET|HEAD)$/i.test(String(method)) && (body ?? src ?? dest) === undefined;
}

function actionOf({ name, traits }: AnsibleModuleInfo): Action {
  return actions[traits?.name ?? `ansible.builtin.${name}`] ?? {};
}

async function workOf(module: string, { choose }: Action, params: Params, probe: Probe): Promise<ModuleInvocation> {
  return choose ? await choose(params, probe) : { module, params };
}

/** Runs the module in check mode. Returns undefined if it turns out not to support that. */
async function runInCheckMode(
  foreign: AnsibleModuleInfo,
  probe: Probe,
  { module, params, on }: ModuleInvocation,
): Promise<ModuleResult | undefined> {
  const { name } = foreign;
  const host = on === undefined ? probe : probe.peer(on, { becomes: false });
  const packed = await pack(foreign, module);
  const result = await runPacked(packed, params, {
    name,
    host,
    start: async (argv, options) => await host.read(readCommand(argv, options)),
    check: true,
  });
  return result.skipped === true ? undefined : result;
}

/**
 * Packs a module as a Python program. Throws Failure `task-failed` if the module, or something that it imports, cannot
 * be read.
 */
async function pack({ name, bridge }: AnsibleModuleInfo, module: string): Promise<PackedModule> {
  if (!bridge) throw new Error(`${name} can only be checked`);
  try {
    return await bridge.pack(module);
  } catch (error) {
    if (!(error instanceof BridgeError)) throw error;
    const advice = {
      note: 'its collection may be broken or incomplete',
      choices: [{ purpose: 'To check it', command: `ansible-doc ${module}` }],
    };
    throw new Failure('task-failed', `Ansible's module ${module} cannot be packed: ${error.message}`, advice);
  }
}

/** The values of parameters with these names, at any depth. */
function secretsIn(value: Json, names: ReadonlySet<string>): readonly Json[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => (names.has(name) ? [inner] : secretsIn(inner, names)));
}
