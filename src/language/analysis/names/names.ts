import type { Diagnostic } from '../../../core/diagnostic.ts';
import { insertLayer, type Level } from '../../../core/precedence.ts';
import { type Span, sourceText } from '../../../core/source.ts';
import { isLiteralFalse } from '../../../core/template.ts';
import { NAME_INVENTORY } from '../../hints/foreign-names.ts';
import { magicNames } from '../../syntax/identifiers.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import { anyMap, anything, type Conjunct, type MaybeUndefined, type Type } from '../../types/types.ts';
import type { Analysis } from '../analysis.ts';
import type { TypeScope } from '../expressions/checked.ts';
import { handledExpressions } from '../handled-failures.ts';
import { ansibleNames } from './ansible-names.ts';
import { warnHidden, warnOfHidden } from './hidden-names.ts';
import { type Layer, type PlacedLayer, type StepScope, typeOfDefault, typesOfMagicNames } from './layers.ts';
import { factSet, type Registered } from './maybe-undefined-results.ts';
import { checkUnsetName, suggestVariable } from './name-mistakes.ts';
import type { NamesStart } from './names-start.ts';
import { PathConditions } from './path-conditions.ts';
import { classifyExpressionFinding } from './proof.ts';
import { noResults, TaskResults } from './task-results.ts';
import { VariableTypes } from './variable-types.ts';

/**
 * The variables that are visible at one point in a play: the magic variables, then the layers in order of precedence. A
 * variable's value is checked at each use, against the variables visible there.
 */
export class Names implements TypeScope {
  private readonly analysis: Analysis;
  private layers: readonly PlacedLayer[];
  private readonly circumstances = new PathConditions();
  private readonly start: NamesStart;
  readonly variables: VariableTypes = new VariableTypes(this);
  readonly results: TaskResults;
  #ownHint: string | undefined;

  constructor(analysis: Analysis, given: Partial<NamesStart>) {
    const start: NamesStart = {
      outer: [],
      results: noResults,
      registers: new Map(),
      used: new Set(),
      isOpen: false,
      ...given,
    };
    this.analysis = analysis;
    this.start = start;
    this.results = new TaskResults(start.results, this.circumstances, this.variables);
    const found: PlacedLayer = { level: 'found', names: this.results.types };
    const included: PlacedLayer = { level: 'included-vars', names: this.results.included };
    this.layers = [...start.outer, included, found].reduce<readonly PlacedLayer[]>(insertLayer, []);
    for (const layer of start.outer) warnOfHidden(this.analysis, layer, this.hiding);
  }

  /**
   * The layers that may shadow a variable by mistake. Undeclared `-e` values are excluded, because they override on
   * purpose.
   */
  private get hiding(): readonly PlacedLayer[] {
    return this.start.extraVars ? this.layers.filter(({ level }) => level !== 'params') : this.layers;
  }

  get(name: string, isTolerant = false): Type | undefined {
    const magic = typesOfMagicNames.get(name);
    if (magic) return magic;
    if (this.circumstances.isOfTestedType(name)) return anything;
    const { extraVars } = this.start;
    const isExtraVar = extraVars !== undefined && Object.hasOwn(extraVars, name);
    for (const { names, level, loop } of this.layers) {
      const named = names.get(name);
      if (!named || this.variables.isUnderway(named) || (isExtraVar && !loop && level !== 'params')) continue;
      if (this.mayBeReplaced(level)) this.variables.guesses += 1;
      const own = isTolerant ? this.variables.tolerated(named) : this.variables.typeOf(named);
      const type = this.results.inDoubt(name, own, names === this.results.types, this.isStrict);
      // When maps are merged, other precedence levels can add keys.
      if (type.kind === 'map' && this.analysis.machine?.mergesMaps) return anyMap;
      if (type.kind === 'null' && this.conditions.some(({ text }) => text === name)) return anything;
      return level === 'role-defaults' ? typeOfDefault(type) : type;
    }
    const fact = this.analysis.factType(name);
    if (fact) return fact;
    if (Object.hasOwn(ansibleNames, name)) return ansibleNames[name];
    const conceivable =
      this.start.isOpen ||
      this.analysis.lacksNames ||
      this.analysis.hosts === 'broken' ||
      this.start.registers.has(name) ||
      this.circumstances.isDefined(name);
    return conceivable ? anything : undefined;
  }

  /** True if the inventory, or a file that was not read, can give a variable of this level another value. */
  private mayBeReplaced(level: Level): boolean {
    if (level === 'role-defaults') return true;
    return this.analysis.lacksNames && ['play', 'vars-files', 'role-vars', 'included-vars'].includes(level);
  }

  /**
   * The vars of an include as its tasks see them: evaluated once in a playbook that declares params, otherwise at each
   * use.
   */
  handedOn(vars: Layer): Layer {
    return new Map(this.start.isStrict ? [...vars.keys()].map(name => [name, this.get(name) ?? anything]) : []);
  }

  isReplaceable(name: string): boolean {
    const { level } = this.layers.find(({ names }) => names.has(name)) ?? {};
    return level === 'role-defaults' || level === 'role-params';
  }

  isMisspelt(name: string): boolean {
    return suggestVariable(this.layers, name, this.analysis.hosts === 'known') !== undefined;
  }

  /** True if the playbook defines the variable at the current step. */
  has(name: string): boolean {
    return this.layers.some(({ names }) => names.has(name));
  }

  names(): Iterable<string> {
    return new Set([...magicNames, ...this.layers.flatMap(({ names }) => [...names.keys()])]);
  }

  /** Returns the variables that the enclosing blocks, includes and loops define. */
  ofSteps(): readonly string[] {
    const layers = this.layers.filter(({ level }) => ['block', 'task', 'handed'].includes(level));
    return layers.flatMap(({ names }) => [...names.keys()]);
  }

  get hint(): string | undefined {
    return this.#ownHint ?? (this.analysis.hosts === 'unknown' ? NAME_INVENTORY : undefined);
  }

  /** Runs `check`, and gives this hint for the undefined names that it finds. */
  withHint(hint: string | undefined, check: () => void): void {
    this.#ownHint = hint;
    check();
    this.#ownHint = undefined;
  }

  /** Checks a template in the current scope, reports its problems and returns its type. */
  check(template: TypedTemplate): Type {
    const guessesBefore = this.variables.guesses;
    const { type, diagnostics, uses, lookups } = template.check(this);
    for (const { name, span, tolerant } of uses) {
      this.start.used.add(name);
      if (tolerant || this.isSet(name)) continue;
      const { isInVariable } = this.variables;
      checkUnsetName(this.analysis, name, span, { layers: this.layers, start: this.start, isInVariable });
    }
    if (lookups.length > 0) this.analysis.noteLookups(lookups, this.isOptional || this.analysis.isFailureHandled);
    const { mayBeSkipped } = this.analysis;
    const place = { mayBeSkipped, usesGuesses: this.variables.guesses > guessesBefore, isStrict: this.isStrict };
    this.analysis.report(...diagnostics.map(finding => classifyExpressionFinding(this.withCause(finding), place)));
    return type;
  }

  /** Explains an undefined variable that is an input of another play, or whose value leads back to it. */
  private withCause(finding: Diagnostic): Diagnostic {
    const { absent } = finding;
    if (absent?.kind !== 'variable') return finding;
    const values = this.layers.flatMap(({ names }) => names.get(absent.name) ?? []);
    if (values.length === 0 && this.start.declaredParams?.has(absent.name)) {
      const hint = `an input belongs to the play that declares it, so declare \`${absent.name}\` in this play too`;
      return { ...finding, hint, meant: undefined };
    }
    if (!values.some(named => this.variables.isUnderwayOutside(named))) {
      if (!values.some(named => this.variables.isUnderway(named))) return finding;
      const hint = 'give it another name than the variable that it uses';
      return {
        ...finding,
        message: `\`${absent.name}\` has no value, because it refers to itself`,
        hint,
        meant: undefined,
      };
    }
    return {
      ...finding,
      meant: undefined,
      message: `\`${absent.name}\` has no value, because it and the variable that uses it here define each other`,
      hint: 'give one of them a value of its own',
      absent: { ...absent, isEvident: true },
    };
  }

  typeOnly(template: TypedTemplate): Type {
    const { type, uses } = template.check(this);
    for (const { name } of uses) this.start.used.add(name);
    return type;
  }

  /** Marks names as used although no template refers to them. */
  noteUsed(names: readonly string[]): void {
    for (const name of names) this.start.used.add(name);
  }

  /** Checks the template in a step's `name`. Errors are downgraded to warnings, because the name is only displayed. */
  checkTitle(title: TypedTemplate): void {
    const handled = handledExpressions('the name is shown as it is written');
    this.analysis.handling(handled, () => this.check(title));
  }

  /** An undefined name is an error if the playbook has params, or if its hosts are known and the task surely runs. */
  get undefinedNameIs(): 'error' | 'warning' {
    const isReached = this.analysis.hosts === 'known' && this.conditions.length === 0;
    return this.start.isStrict || isReached ? 'error' : 'warning';
  }

  /** True if the playbook declares params. */
  get isStrict(): boolean {
    return this.start.isStrict === true;
  }

  /**
   * True if the current step may never be reached, so that something missing in it need not stop the run. It is always
   * false in a playbook that declares params.
   */
  get isOptional(): boolean {
    return !this.start.isStrict && this.circumstances.hasWritten;
  }

  /**
   * Checks conditions in order. A variable that one of them tests with `is defined` counts as defined in the later
   * ones.
   */
  checkConditions(conditions: readonly TypedTemplate[]): void {
    for (const condition of conditions) {
      this.check(condition);
      this.suppose(condition);
    }
    this.circumstances.write(conditions);
  }

  /** Checks conditions that must all be true. Unlike those of `when`, only a test of a variable excuses the later ones. */
  checkAssertions(conditions: readonly TypedTemplate[]): void {
    this.inScope(() => {
      for (const condition of conditions) {
        this.check(condition);
        if (/\bis +(?:not +)?(?:(?:un)?defined|skipped|succeeded|failed)\b/.test(sourceText(condition.span)))
          this.suppose(condition);
      }
    });
  }

  /** Runs `inside` assuming that the conditions hold. They are checked elsewhere. */
  supposing<T>(conditions: readonly TypedTemplate[], inside: () => T): T {
    return this.inScope(() => {
      for (const condition of conditions) this.suppose(condition);
      return inside();
    });
  }

  /** Records that the current step runs only if one of its tags is requested. */
  supposeTagged(): void {
    this.circumstances.supposeTagged();
    this.analysis.mayBeSkipped = true;
    this.variables.forget();
  }

  private suppose(condition: TypedTemplate): void {
    this.analysis.mayBeSkipped ||= !condition.literal || isLiteralFalse(condition);
    this.circumstances.suppose(condition, name => this.results.doubts.conditionsOf(name));
    this.variables.forget();
  }

  get testedPaths(): readonly string[] {
    return this.circumstances.testedPaths;
  }

  get surroundings(): StepScope {
    return { layers: this.layers, when: this.circumstances.written };
  }

  /** The conditions under which the current step is reached. */
  get conditions(): readonly Conjunct[] {
    return this.circumstances.conditions;
  }

  /**
   * Runs `inside` with an additional layer of variables. Assumptions made by `checkConditions` last until it returns.
   */
  within<T>(level: Level, names: Layer, inside: () => T, loop?: PlacedLayer['loop']): T {
    const before = this.layers;
    const layer: PlacedLayer = { level, names, outer: before, loop };
    warnOfHidden(this.analysis, layer, this.hiding);
    return this.inScope(() => {
      if (names.size === 0) return inside();
      this.layers = insertLayer(before, layer);
      this.variables.forget();
      const result = inside();
      this.checkUnused(names);
      this.layers = before;
      return result;
    });
  }

  /** Runs `inside`, then discards the assumptions made in it. */
  private inScope<T>(inside: () => T): T {
    return this.variables.restoring(() => {
      this.circumstances.enter();
      const result = this.analysis.inScope(inside);
      this.circumstances.leave();
      return result;
    });
  }

  /** Runs `inside` with the names that a role adds. */
  inRole<T>(role: Readonly<Record<'params' | 'blockVars' | 'vars' | 'defaults', Layer>>, inside: () => T): T {
    const before = this.layers;
    const added: readonly PlacedLayer[] = [
      { level: 'role-params', names: role.params, outer: before },
      { level: 'block', names: role.blockVars },
      { level: 'role-vars', names: role.vars },
      { level: 'role-defaults', names: role.defaults },
    ];
    return this.variables.restoring(() => {
      this.layers = added.reduce<readonly PlacedLayer[]>(insertLayer, before);
      this.variables.forget();
      const result = inside();
      for (const { names } of added) this.checkUnused(names);
      this.layers = before;
      return result;
    });
  }

  /** Checks the play vars that no task has used. */
  finish(): void {
    for (const { names } of this.start.outer) this.checkUnused(names);
    this.checkUnused(this.results.includedHere);
  }

  private checkUnused(layer: Layer): void {
    const handled = handledExpressions('nothing needs this value');
    for (const named of layer.values()) {
      if (!this.variables.isChecked(named)) this.analysis.handling(handled, () => this.variables.typeOf(named));
    }
  }

  /**
   * Declares a register or fact for later tasks. `span` is its definition, and `how` describes why a register may be
   * incomplete.
   */
  set(name: string, type: Type, span: Span, how?: Omit<Registered, 'at' | 'mayBeUnset'>): void {
    const isParam = this.hiding.some(({ level, names }) => level === 'params' && names.has(name));
    if (isParam) warnHidden(this.analysis, name, span, 'params');
    this.results.set(name, type, span, how);
  }

  maybeEntering<T>(when: readonly TypedTemplate[], inside: () => T): T {
    if (when.length === 0) return this.analysis.including(inside);
    return this.results.maybeEntering(() => this.analysis.including(inside));
  }

  /** Declares a fact for later tasks. If several tasks set it, at least one is assumed to run. */
  setFact(name: string, type: Type, span: Span, mayBeUntagged: boolean): void {
    const isFirst = !this.results.types.has(name);
    const mayBeSkipped = mayBeUntagged || this.conditions.length > 0;
    // If the task is skipped, a var or gathered fact of this name keeps its value.
    const hasOtherValue = isFirst && mayBeSkipped && (this.isSet(name) || this.analysis.factType(name) !== undefined);
    this.set(name, hasOtherValue ? anything : type, span);
    if (isFirst) this.results.doubts.set(name, factSet(name, { conditions: this.conditions, mayBeUntagged, at: span }));
  }

  /**
   * Returns why a fact with no other definition may be unset. This applies only with params, since otherwise an
   * inventory or role may define it.
   */
  unset(name: string): MaybeUndefined | undefined {
    const hasOtherValue = this.layers.some(({ names }) => names !== this.results.types && names.has(name));
    return this.isStrict && !hasOtherValue ? this.results.unsetFact(name) : undefined;
  }

  /** Makes the variables of an included file visible to later tasks. */
  include(vars: Layer): void {
    warnOfHidden(this.analysis, { level: 'included-vars', names: vars }, this.hiding);
    this.results.include(vars);
  }

  private isSet(name: string): boolean {
    return this.has(name) || this.circumstances.isDefined(name);
  }
}
