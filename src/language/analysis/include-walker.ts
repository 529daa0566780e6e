import { posix } from 'node:path';
import { unlessFailure } from '../../core/limits/or-nothing.ts';
import { type Span, sourceText } from '../../core/source.ts';
import { literalText } from '../../core/template.ts';
import { type Files, includedPath, includedTasksPaths } from '../syntax/files.ts';
import type { Vars } from '../syntax/parse-values.ts';
import { playbookIn, stepsIn } from '../syntax/parsed-files.ts';
import { findRole, type Role, rootsOfPlay } from '../syntax/role.ts';
import type { RoleUse } from '../syntax/role-use.ts';
import type { PlaybookItem, PlaySyntax, RoleEntry, StepSyntax } from '../syntax/tree.ts';
import type { TypedTemplate } from '../templates/template.ts';
import type { Inputs } from './inputs.ts';
import { playOfTasks } from './nested-play/play-of-tasks.ts';
import { platformFiles } from './shipped/platform-files.ts';
import { filesInFolder } from './vars-folder.ts';

/** Callbacks for walking a playbook. */
export interface Visitor {
  readonly play?: (play: PlaySyntax) => void;
  /** Called for every step in the files that are reached. Each file is visited once. */
  readonly step?: (step: StepSyntax) => void;
  /**
   * Called for each step that an include with a computed name might load: from files in the same folder and, under
   * `tasks`, in subfolders.
   */
  readonly possibleStep?: (step: StepSyntax) => void;
  /** Called for every use of a role, after the roles that it depends on. */
  readonly role?: (role: ReachedRole) => void;
}

export interface ReachedRole {
  readonly role: Role;
  /** The `vars` of the role's entry in `roles`, or of its `import_role`. */
  readonly vars: Vars | undefined;
  /** True if the role is not reached through a dynamic include, so the whole play sees its variables. */
  readonly isStatic: boolean;
  /** True if the role is listed in `roles` or is a dependency of a listed role. */
  readonly isListed: boolean;
}

interface Position {
  readonly path: string;
  readonly playbook: string;
  readonly roots: readonly string[];
  readonly isStatic: boolean;
  readonly isListed?: boolean;
}

/** Follows the includes, roles and imports of a playbook, before its tasks are analyzed. Missing files are left out. */
export class IncludeWalker {
  readonly #files: Files;
  readonly #visitor: Visitor;
  readonly #inputs: Inputs | undefined;
  readonly #entered = new Set<string>();

  /** With the `inputs` of a run, the walk also enters the plays of `play_on` whose files the inputs name. */
  constructor(files: Files, visitor: Visitor, inputs?: Inputs) {
    this.#inputs = inputs;
    this.#files = files;
    this.#visitor = visitor;
  }

  playbook(items: readonly PlaybookItem[], path: string): void {
    for (const item of items) {
      if (item.kind === 'play') this.play(item, path);
      else if (item.file) {
        const imported = includedPath(path, item.file.value);
        if (this.#isNew(imported, true)) this.playbook(playbookIn(this.#files, imported)?.tree ?? [], imported);
      }
    }
  }

  play(play: PlaySyntax, path: string): void {
    const { play: visit, step, possibleStep, role } = this.#visitor;
    visit?.(play);
    if (!step && !possibleStep && !role) return;
    const { sections, handlers } = play;
    const position = {
      path,
      playbook: path,
      roots: rootsOfPlay(path, play.values.collections, this.#files),
      isStatic: true,
    };
    for (const section of sections) {
      if (section.kind === 'roles') this.#roles(section.roles, { ...position, isListed: true });
      else this.steps(section.steps, position);
    }
    this.steps(handlers, { ...position, isStatic: false });
  }

  steps(steps: readonly StepSyntax[], position: Position): void {
    for (const step of steps) {
      this.#visitor.step?.(step);
      if (step.kind === 'block') {
        for (const part of [step.body, step.rescue, step.always, step.undo]) this.steps(part, position);
      } else if (step.kind === 'tasks' && step.playOn) {
        if (step.file) this.#nestedPlay(step.file, position);
      } else if (step.kind === 'tasks') {
        const file = literalText(step.file);
        if (file !== undefined) {
          const paths = includedTasksPaths(position.path, position.playbook, file);
          const found = paths.find(path => this.#files.get(path) !== undefined);
          if (found !== undefined) this.#file(found, within(position, step));
        } else if (step.file) {
          const ofPlatforms = platformFiles(this.#files, step.file, position.path, position.playbook);
          for (const { path } of ofPlatforms) this.#file(path, within(position, step));
          if (ofPlatforms.length === 0) this.#possibleFiles(step.file, position);
        }
      } else if (step.kind === 'role' && step.use) {
        const vars = step.mode === 'import' ? step.values.vars : undefined;
        this.#role(step.use, vars, within(position, step));
      }
    }
  }

  #file(path: string, position: Position): void {
    if (this.#isNew(path, position.isStatic)) {
      this.steps(stepsIn(this.#files, path)?.tree ?? [], { ...position, path });
    }
  }

  #nestedPlay(file: TypedTemplate, position: Position): void {
    const name = this.#inputs && this.#nameFromInputs(file, this.#inputs);
    const paths = name === undefined ? [] : includedTasksPaths(position.path, position.playbook, name);
    const [parsed] = paths.flatMap(path => stepsIn(this.#files, path) ?? []);
    if (parsed && this.#isNew(`play ${parsed.path}`, false)) this.play(playOfTasks(parsed), parsed.path);
  }

  /** Renders the name of a file. Returns undefined if it depends on more than the inputs. */
  #nameFromInputs(file: TypedTemplate, { values }: Inputs): string | undefined {
    const name = unlessFailure(() => file.render({ get: input => values[input], machine: this.#files.machine }));
    return typeof name === 'string' ? name : undefined;
  }

  #possibleFiles({ span }: TypedTemplate, position: Position): void {
    const { possibleStep } = this.#visitor;
    if (!possibleStep) return;
    const [beginning = ''] = sourceText(span).replace(/^['"]/, '').split('{{');
    const folder = posix.join(posix.dirname(position.path), beginning.replace(/[^/]*$/, ''));
    // Skip subfolders outside `tasks`, because folders beside a playbook may hold anything.
    const depth = folder.split('/').includes('tasks') ? 0 : 1;
    const choice = { extensions: ['yml', 'yaml'], ignored: [], matching: undefined, depth };
    const files = this.#files.skimmed ?? this.#files;
    const walker = new IncludeWalker(files, { step: possibleStep });
    for (const path of filesInFolder(files, folder, choice)) {
      if (this.#isNew(`possible ${path}`, false)) walker.#file(path, position);
    }
  }

  #roles(entries: readonly RoleEntry[], position: Position): void {
    for (const { use, values } of entries) this.#role(use, values.vars, position);
  }

  #role(use: RoleUse, vars: Vars | undefined, { isStatic, isListed = false, ...position }: Position): void {
    const role = findRole(this.#files, use, position.roots);
    if (!role) return;
    const inside = { ...position, roots: role.roots, isStatic };
    const { meta, handlers, tasks } = role;
    if (meta && this.#isNew(meta.path, isStatic)) this.#roles(meta.tree?.dependencies ?? [], { ...inside, isListed });
    this.#visitor.role?.({ role, vars, isStatic, isListed });
    if (handlers) this.#file(handlers.path, { ...inside, isStatic: false });
    if (tasks) this.#file(tasks.path, inside);
  }

  #isNew(path: string, isStatic: boolean): boolean {
    const key = `${isStatic} ${path}`;
    if (this.#entered.has(key)) return false;
    this.#entered.add(key);
    return true;
  }
}

function within(position: Position, { mode }: { readonly mode: 'include' | 'import' }): Position {
  return mode === 'include' ? { ...position, isStatic: false } : position;
}

/** Returns a visitor that collects each registered variable, with the location of the first task that registers it. */
export function collectRegisters(registers: Map<string, Span>): (step: StepSyntax) => void {
  return step => {
    const register = 'register' in step.values ? step.values.register : undefined;
    if (register && !registers.has(register.value)) registers.set(register.value, register.span);
  };
}
