import { posix } from 'node:path';
import type { Diagnostic, Doubt, MissingReference } from '../../core/diagnostic.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Module } from '../../core/module.ts';
import type { Span } from '../../core/source.ts';
import type { Machine } from '../../core/template.ts';
import type { Validators } from '../../core/validate.ts';
import { lookupFolders } from '../runtime/lookups/lookup-paths.ts';
import type { Files, KnowsPlugin } from '../syntax/files.ts';
import { Findings, outsideFileWarning } from '../syntax/findings.ts';
import { withoutKnownPlugins } from '../syntax/project-plugins.ts';
import { hidesNames } from '../syntax/vault.ts';
import { fromSchema } from '../types/schema-types.ts';
import { anyMap, type Type } from '../types/types.ts';
import type { LookupUse } from './expressions/checked.ts';
import { asHandled, type HandledErrors, notHandled } from './handled-failures.ts';
import type { IsOutside, NamedFile } from './local-files.ts';
import type { CustomModules, ModuleProblem } from './modules/custom-modules.ts';
import { TaskOrder } from './occurrences/task-order.ts';

/**
 * How many steps a play or role counts as toward the step limit, since each has its own variables, handlers and files.
 */
export const ENTRY_WEIGHT = 4;

/**
 * The maximum number of steps. A file's steps count each time it is included, because nested double includes soon
 * expand to millions.
 */
const MAX_STEPS = 10_000;

/** Matches variable names that suggest a secret. */
const SECRET_NAME = /pass(word|wd|phrase)?|secret|token|credential|(api|private|access)_?key/i;

/** The module that gathers facts. */
export const FACTS_MODULE = 'setup';

/** Matches the names of facts that are named after network interfaces, such as `ansible_eth0`. */
const INTERFACE_FACT = /^ansible_(?:lo|(?:eth|en|ib|bond|br|vlan|wl|team|tun|virbr|docker|cni|flannel|cali)\w*)$/;

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

interface Missing {
  readonly absent: MissingReference;
  readonly hint?: string | undefined;
  /**
   * True if Ansible needs the missing file as soon as it parses the file that refers to it, regardless of conditions.
   */
  readonly isStatic?: boolean;
}

interface AnalysisOptions {
  /** The path of the playbook. */
  readonly path: string;
  readonly files: Files;
  readonly modules: ReadonlyMap<string, Module>;
  readonly validators: Validators;
  readonly customModules: CustomModules;
  /** Returns true for paths that must not be read. By default, every file can be read. */
  readonly isOutside?: IsOutside | undefined;
  readonly hosts: Analysis['hosts'];
  /** Whether notifying a missing handler is an error. Defaults to true. */
  readonly needsHandlers?: boolean | undefined;
}

/** The state of the analysis of one playbook: the available modules, and the findings so far. */
export class Analysis extends Findings {
  readonly files: Files;
  readonly modules: ReadonlyMap<string, Module>;
  readonly validators: Validators;
  /** Whether host variables are known. They are not if the inventory is absent or unusable. */
  readonly hosts: 'known' | 'unknown' | 'broken';
  /** False if tasks may notify handlers that do not exist. */
  readonly needsHandlers: boolean;
  /** The literal names of local files, which are checked at the end. */
  readonly localFiles: NamedFile[] = [];
  /** The tasks analyzed so far, in execution order, for use by lint rules. */
  readonly order = new TaskOrder();
  /**
   * True once a vars or tasks file could not be read. Undefined variables are then not reported, because that file may
   * define them.
   */
  lacksNames = false;
  /**
   * True once a role or file was skipped because it is outside the linted paths. Such a role may provide modules and
   * plugins.
   */
  lacksRoles = false;
  /** True if some file is read only during the run, and so may use facts that the analysis cannot see. */
  readsLater = false;
  /** True if a condition, a tag or an earlier `meta` may keep a run from reaching the place that is being analyzed. */
  mayBeSkipped = false;
  /**
   * True if a run may never read the current file, because it is reached through a dynamic include that may be skipped.
   */
  mayStayUnread = false;
  /** The names of the files and roles whose tasks are only known during the run. */
  readonly unfollowed: Span[] = [];
  /** True while the default of an input without `secret` is read. Each run prints that value. */
  isInShownDefault = false;
  #handled = notHandled;
  readonly #brokenModules: CustomModules['broken'];
  readonly #isOutside: IsOutside;
  readonly #lookups = new Set<string>();
  #steps = 0;
  #facts: ReadonlyMap<string, Type> | undefined;

  readonly #options: AnalysisOptions;

  constructor(options: AnalysisOptions) {
    super();
    const { files, modules, validators, customModules, isOutside = () => false, hosts } = options;
    this.#options = options;
    this.files = files;
    this.modules = new Map([...modules, ...customModules.modules.map(module => [module.name, module] as const)]);
    this.validators = validators;
    this.hosts = hosts;
    this.needsHandlers = options.needsHandlers ?? true;
    this.#brokenModules = customModules.broken;
    this.#isOutside = isOutside;
    for (const { code = 'invalid-module', why, hint, span } of customModules.broken.values()) {
      // Whether a missing module is an error depends on the task.
      if (code !== 'unknown-module') this.error(code, span, why, { hint });
    }
    for (const { file, span } of customModules.unread) {
      this.warning('unread-module', span, `${file} was not run, so its parameters and result are not checked`, {
        doubt: 'not-checked',
        hint: `if you trust it, name its folder: --modules ${shellCommand([posix.dirname(file)])}`,
      });
    }
  }

  /**
   * Returns the modules without the custom ones. Shipped procedures use these, so a custom module can never replace
   * theirs.
   */
  get builtInModules(): ReadonlyMap<string, Module> {
    return this.#options.modules;
  }

  /** Returns a new analysis with the same options and no findings, for steps that are analyzed later. */
  withoutFindings(): Analysis {
    const customModules = { ...this.#options.customModules, broken: new Map(), unread: [] };
    return new Analysis({ ...this.#options, customModules });
  }

  /** The machine that lookups in templates read from. */
  get machine(): Machine | undefined {
    return this.files.machine;
  }

  /**
   * Records diagnostics, allowing for two unknowns: an encrypted file may define any variable, and an unknown filter,
   * test or lookup may be a plugin of the project.
   */
  override report(...diagnostics: readonly Diagnostic[]): void {
    if (diagnostics.length === 0) return;
    this.lacksNames ||= diagnostics.some(hidesNames);
    const found = withoutKnownPlugins(diagnostics, this.files.knowsPlugin && this.#knowsPlugin);
    const inDoubt = this.lacksRoles
      ? found.map((one): Diagnostic => (one.plugin ? { ...one, severity: 'warning', doubt: 'not-checked' } : one))
      : found;
    super.report(...inDoubt.map(one => asHandled(one, this.#handled)));
  }

  /** Searches for a plugin near the file and in every role that the playbook uses. */
  readonly #knowsPlugin: KnowsPlugin = (plugin, file) => {
    const files = [file, ...this.#options.customModules.roles.map(role => posix.join(role, 'tasks', 'main.yml'))];
    for (const one of files) {
      const known = this.files.knowsPlugin?.(plugin, one);
      if (known) return known;
    }
    return false;
  };

  /** Marks an error as unproven if it occurs only when the current task runs and that task may be skipped. */
  get doubtOfTask(): Doubt | undefined {
    return this.mayBeSkipped ? 'unproven' : undefined;
  }

  /** Runs `inside`, then restores the flags that track whether the current step is reachable. */
  inScope<T>(inside: () => T): T {
    const { mayBeSkipped, mayStayUnread } = this;
    const result = inside();
    this.mayBeSkipped = mayBeSkipped;
    this.mayStayUnread = mayStayUnread;
    return result;
  }

  /** Runs `inside` for the steps that a dynamic include reads when it is reached. */
  including<T>(inside: () => T): T {
    return this.inScope(() => {
      this.mayStayUnread ||= this.mayBeSkipped;
      return inside();
    });
  }

  /** True if the playbook continues after a failure of the current step. */
  get isFailureHandled(): boolean {
    return this.#handled.codes.size > 0;
  }

  /** Runs `inside` with the `handled` errors downgraded to warnings. */
  handling<T>(handled: HandledErrors, inside: () => T): T {
    const before = this.#handled;
    this.#handled = handled;
    const result = inside();
    this.#handled = before;
    return result;
  }

  /** Returns the reason why a custom module cannot be used, if loading it failed. */
  problemOf(module: string): ModuleProblem | undefined {
    return this.#brokenModules.get(module);
  }

  /** Returns the type of a gathered fact, which is named either `ansible_facts` or `ansible_NAME`. */
  factType(name: string): Type | undefined {
    if (!name.startsWith('ansible_')) return undefined;
    this.#facts ??= typesOfFacts(this.modules.get(FACTS_MODULE));
    return this.#facts.get(name) ?? (INTERFACE_FACT.test(name) && this.#facts.size > 0 ? anyMap : undefined);
  }

  /** Counts a step, or several with `weight`. Returns false, and reports it once, if there are too many. */
  countStep(span: Span, weight = 1): boolean {
    const before = this.#steps;
    this.#steps += weight;
    if (before <= MAX_STEPS && this.#steps > MAX_STEPS) {
      const message = `the playbook has more than ${MAX_STEPS} tasks, those of a file counted each time that it is entered, and a play or role as ${ENTRY_WEIGHT}`;
      this.error('include-loop', span, message, {
        hint: 'check whether included files include others several times; if so, use a loop',
        doubt: 'unsupported',
      });
    }
    return this.#steps <= MAX_STEPS;
  }

  /**
   * Reports that none of the files exists. If one is outside the readable paths, assumes instead that it may define any
   * variable.
   */
  missing(span: Span, paths: readonly string[], message: string, { hint, absent, isStatic }: Missing): void {
    const outside = paths.find(this.#isOutside);
    if (outside === undefined) {
      const mayBeUnneeded = isStatic ? this.mayStayUnread : this.mayBeSkipped;
      this.error('file-not-found', span, message, { hint, absent, doubt: mayBeUnneeded ? 'not-checked' : undefined });
      return;
    }
    this.lacksNames = true;
    this.lacksRoles = true;
    this.report({ ...outsideFileWarning(outside), span });
  }

  /** Records the local files that lookups read, and warns if a secret would appear in the output. */
  noteLookups(lookups: readonly LookupUse[], isOptional = false): void {
    for (const { plugin, term, span, tolerant } of lookups) {
      const place = `${span.source.name}:${span.start}`;
      this.readsLater ||= plugin === 'template';
      if (term === undefined || this.#lookups.has(place)) continue;
      this.#lookups.add(place);
      if (/\{\{ *[a-z_]/i.test(term)) {
        const message = 'Ansible evaluates the braces in this argument of a lookup, but quorate takes them as text';
        const report = plugin === 'file' && !tolerant && !isOptional ? this.error : this.warning;
        report.call(this, 'invalid-value', span, message, {
          hint: "join the parts with ~: '/etc/' ~ name",
          doubt: 'unsupported',
        });
      } else if (plugin === 'file' && !tolerant) {
        const folders = [...lookupFolders(span.source.name), ...lookupFolders(this.#options.path)];
        this.localFiles.push({
          span,
          name: term,
          folders: [...new Set(folders)],
          isOptional,
          mayBeSkipped: this.mayBeSkipped,
        });
      }
      if (plugin !== 'env' || !this.isInShownDefault || !isSecretName(term) || /_(?:id|name|file|path)$/i.test(term))
        continue;
      this.warning('unmasked-secret', span, `what ${term} holds would be shown wherever it turns up`, {
        hint: 'put this value into the default of an input with `secret: true`, which is masked',
      });
    }
  }
}

function typesOfFacts(module: Module | undefined): ReadonlyMap<string, Type> {
  const result = module && fromSchema(module.returns);
  const facts = result?.kind === 'map' ? result.properties.get('ansible_facts')?.type : undefined;
  if (facts?.kind !== 'map') return new Map();
  return new Map([
    ['ansible_facts', facts],
    ...[...facts.properties].map(([name, { type }]) => [`ansible_${name}`, type] as const),
  ]);
}
