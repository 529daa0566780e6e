import type { Module } from '../core/module.ts';
import { ansibleModulePattern } from '../language/analysis/modules/ansible-modules.ts';
import { paramKeywords, paramTypes } from '../language/schemas/param-schema.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import {
  applyKeywords,
  blockKeywords,
  handlerKeywords,
  importedFileKeywords,
  importedRoleKeywords,
  importKeywords,
  importPlaybookKeywords,
  importRoleKeywords,
  includedFileKeywords,
  includedRoleKeywords,
  includeKeywords,
  includeRoleKeywords,
  type Keywords,
  loopControlKeywords,
  metaKeywords,
  playKeywords,
  procedureKeywords,
  roleEntryKeywords,
  varsPromptKeywords,
  withoutEffect,
} from '../language/syntax/keywords.ts';
import { ansibleArgs, ansibleModules } from './ansible-reference.ts';
import { ofKeywords, text } from './keyword-schema.ts';
import { argsOf, ref, requiredNamesOf, valueDefs } from './module-schema.ts';
import type { ProcedureInputs } from './procedure-inputs.ts';
import { forbidden } from './schema-dialects.ts';
import { withSharedDefinitions } from './shared-definitions.ts';

const jsonTypes: Readonly<Record<string, Schema>> = { type: { enum: paramTypes }, items: { $ref: '#/$defs/param' } };

/** Chooses a schema by a condition, so that an editor reports errors only for the schema that applies. */
function choose(condition: Schema, met: Schema, otherwise: Schema): Schema {
  return Object.fromEntries([
    ['if', condition],
    ['then', met],
    ['else', otherwise],
  ]);
}

const PREFIX = 'ansible\\.(builtin|legacy)\\.';
const prefixed = (name: string): string => `^${PREFIX}${name}$`;
const having = (key: string): Schema => ({ type: 'object', required: [key] });
const havingAnyForm = (key: string): Schema => ({
  anyOf: [key, `ansible.builtin.${key}`, `ansible.legacy.${key}`].map(having),
});

const loops: Schema = { '^with_[\\w.]+$': {} };
const args: Schema = { '^args$': { type: 'object' } };

/**
 * The kinds of step other than tasks and blocks, keyed by the keyword that identifies them. Each has its keywords and
 * the other keys that it accepts.
 */
const kinds: Readonly<Record<string, readonly [Keywords, Schema]>> = {
  include_tasks: [includeKeywords, { ...loops, ...args }],
  import_tasks: [importKeywords, args],
  include_procedure: [procedureKeywords, loops],
  include_role: [includeRoleKeywords, { ...loops, ...args }],
  import_role: [importRoleKeywords, args],
  // Ansible accepts all keywords of tasks here.
  meta: [{ ...handlerKeywords, ...metaKeywords }, {}],
};

/** Matches Ansible's older keys `action`, `local_action` and `include`, whose value names a module or a file. */
const OLDER_FORMS = `^(action|local_action|(${PREFIX})?include)$`;

/** The modules and procedures that a schema describes. */
export interface Vocabulary {
  readonly modules: readonly Module[];
  /** The Ansible modules in the project's `library/`, whose parameters are not known. */
  readonly libraryModules: readonly string[];
  /** If true, a task need not have exactly one module, because it may be half typed. */
  readonly isForEditors: boolean;
  readProcedures(): readonly ProcedureInputs[];
}

/** Returns a schema under which a task sets its module's required parameters, by name or alias. */
function requiredParameters(modules: readonly Module[]): Schema {
  const required = modules.flatMap(module => {
    const allOf = requiredNamesOf(module).map(names => ({ anyOf: names.map(having) }));
    const parameters = choose({ type: 'object' }, { type: 'object', allOf }, {});
    return allOf.length === 0 ? [] : [[`^(${PREFIX})?${module.name}$`, parameters] as const];
  });
  return { patternProperties: Object.fromEntries(required) };
}

/**
 * Returns a schema under which the tasks of a play or a step are complete. It passes over those that can get parameters
 * from `args` or `module_defaults`. A file of tasks is never held to it, because its play may have such defaults.
 */
function completeTasks(modules: readonly Module[]): Schema {
  const keywords = Object.entries({ ...playKeywords, ...blockKeywords });
  const lists = keywords.flatMap(([name, { shape }]) => (shape === 'steps' || shape === 'handlers' ? [name] : []));
  const inner = { type: ['array', 'null'], items: ref('completeTasks') };
  const complete = { properties: Object.fromEntries(lists.map(name => [name, inner])), ...requiredParameters(modules) };
  return { type: 'object', ...choose({ anyOf: ['args', 'module_defaults'].map(having) }, {}, complete) };
}

/** Adds the names of the procedures, and the inputs of each, to the schema of a call. */
function withProcedures(call: ReturnType<typeof ofKeywords>, procedures: readonly ProcedureInputs[]): Schema {
  const name = {
    description: procedureKeywords.include_procedure.about,
    enum: procedures.map(procedure => procedure.name),
  };
  const inputsOf = (procedure: ProcedureInputs): Schema => {
    const isCalled = { ...having('include_procedure'), properties: { include_procedure: { const: procedure.name } } };
    const required = procedure.isAnyRequired ? ['inputs'] : [];
    return choose(isCalled, { required, properties: { inputs: procedure.schema } }, {});
  };
  return { ...call, properties: { ...call.properties, include_procedure: name }, allOf: procedures.map(inputsOf) };
}

const ONE_MODULE = 'A task has exactly one module.';

function taskDefs({ modules, libraryModules, isForEditors }: Vocabulary): Schema {
  const others = ansibleModules(modules);
  const names = [...modules, ...others].map(({ name }) => name);
  const short = names.filter(name => !name.includes('.'));
  const refs = (all: readonly string[]) => Object.fromEntries(all.map(name => [name, ref(`module.${name}`)]));
  const task = ofKeywords(handlerKeywords, {
    ...loops,
    [OLDER_FORMS]: {},
    ...Object.fromEntries(short.map(name => [prefixed(name), ref(`module.${name}`)])),
  });
  // Editors offer these keys while a step has no key that identifies its kind.
  const starters = Object.entries(kinds).map(([key, [keywords]]) => [key, { description: keywords[key]?.about }]);
  const block = { description: blockKeywords.block.about };
  const internal = modules.filter(({ isInternal }) => isInternal && isForEditors);
  const unoffered = internal.map(({ name }) => [name, { ...ref(`module.${name}`), doNotSuggest: true }]);
  const properties = {
    ...task.properties,
    block,
    ...Object.fromEntries(starters),
    ...refs(short),
    ...Object.fromEntries(unoffered),
  };
  // Ajv refuses a pattern that matches one of the properties.
  const otherModules = `^(?!(${Object.keys(properties).join('|')})$)((${PREFIX})?(${[ansibleModulePattern(), ...libraryModules].join('|')})|(?!${PREFIX})\\w+(\\.\\w+){2,})$`;
  const ofCollections = { properties: refs(names.filter(name => name.includes('.'))) };
  const alone = (name: string): Schema => ({
    propertyNames: { anyOf: [forbidden(ONE_MODULE), ref('taskKeyword'), { const: name }] },
  });
  return {
    task: {
      ...task,
      properties,
      patternProperties: { ...task.patternProperties, [otherModules]: {} },
      allOf: [ofCollections, ...(isForEditors ? [] : [ref('oneModule')])],
    },
    taskKeyword: {
      type: 'string',
      pattern: `^(${Object.keys({ ...handlerKeywords, ...withoutEffect }).join('|')}|with_.*)$`,
    },
    oneModule: {
      description: ONE_MODULE,
      type: 'object',
      not: { description: ONE_MODULE, propertyNames: ref('taskKeyword') },
      dependentSchemas: Object.fromEntries(short.map(name => [name, alone(name)])),
    },
    ...Object.fromEntries(others.map(({ name, traits }) => [`module.${name}`, ansibleArgs(traits, isForEditors)])),
    ...Object.fromEntries(modules.map(module => [`module.${module.name}`, argsOf(module)])),
  };
}

/** Definitions that files of plays and files of tasks share. */
function stepDefs(vocabulary: Vocabulary): Schema {
  const notBlock = Object.keys(kinds).reduceRight(
    (other, key) => choose(havingAnyForm(key), ref(key), other),
    ref('task'),
  );
  const ofKinds = Object.entries(kinds).map(([key, [keywords, others]]) => {
    const schema = ofKeywords(keywords);
    const step = ofKeywords(keywords, { ...others, [prefixed(key)]: schema.properties[key] });
    return [key, key === 'include_procedure' ? withProcedures(step, vocabulary.readProcedures()) : step];
  });
  return {
    ...valueDefs,
    step: { type: 'object', ...choose(having('block'), ref('block'), notBlock) },
    block: ofKeywords(blockKeywords),
    ...Object.fromEntries(ofKinds),
    roleFile: ofKeywords(importedRoleKeywords),
    includedRole: ofKeywords(includedRoleKeywords),
    importedFile: { ...ofKeywords(importedFileKeywords), required: ['file'] },
    includedFile: { ...ofKeywords(includedFileKeywords), required: ['file'] },
    apply: ofKeywords(applyKeywords),
    loopControl: ofKeywords(loopControlKeywords),
    ...taskDefs(vocabulary),
  };
}

/** The schema of a list of plays. It also accepts a list of tasks, for editors that treat every file as a playbook. */
export function playbookSchema(vocabulary: Vocabulary): Schema {
  const param = Object.entries(paramKeywords).map(([name, { takes, about }]) => [
    name,
    { ...(jsonTypes[name] ?? { type: takes }), description: about },
  ]);
  const starters = {
    hosts: { description: playKeywords.hosts.about },
    import_playbook: { description: importPlaybookKeywords.import_playbook.about },
  };
  const isImport = havingAnyForm('import_playbook');
  return withSharedDefinitions({
    title: 'Playbook of quorate',
    description: 'A list of plays, or a file of tasks.',
    type: 'array',
    ...choose(
      { contains: { anyOf: [having('hosts'), isImport] } },
      { items: choose(isImport, ref('importPlaybook'), { allOf: [ref('play'), ref('completeTasks')] }) },
      { items: { type: 'object', ...ref('step'), properties: starters } },
    ),
    $defs: {
      completeTasks: completeTasks(vocabulary.modules),
      play: { ...ofKeywords(playKeywords, { '^user$': ref('scalar') }), required: ['hosts'] },
      importPlaybook: ofKeywords(importPlaybookKeywords, { [prefixed('import_playbook')]: text }),
      param: { type: 'object', properties: Object.fromEntries(param), additionalProperties: false },
      varsPrompt: { ...ofKeywords(varsPromptKeywords), required: ['name'] },
      roleEntry: { ...ofKeywords(roleEntryKeywords), additionalProperties: true },
      ...stepDefs(vocabulary),
    },
  });
}

/** The schema of a tasks file: for `include_tasks`, and for a role's `tasks/` and `handlers/`. */
export function tasksSchema(vocabulary: Vocabulary): Schema {
  return withSharedDefinitions({
    title: 'Tasks of quorate',
    description: 'A list of tasks, as a playbook or a role enters it.',
    type: ['array', 'null'],
    items: ref('step'),
    $defs: stepDefs(vocabulary),
  });
}
