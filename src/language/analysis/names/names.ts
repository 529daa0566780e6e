import { insertLayer, type Level } from '../../../core/precedence.ts';
import type { Span } from '../../../core/source.ts';
import { surelyMeant } from '../../hints/did-you-mean.ts';
import { NAME_INVENTORY } from '../../hints/foreign-names.ts';
import { magicNames } from '../../syntax/identifiers.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import {
  alternatives,
  anyMap,
  anything,
  type Conjunct,
  type MaybeUndefined,
  type Type,
  union,
} from '../../types/types.ts';
import type { Analysis } from '../analysis.ts';
import type { TypeScope } from '../expressions/checked.ts';
import { isSettledByDefined, withMaybeUndefined, withoutMaybeUndefined } from '../expressions/maybe-undefined.ts';
import { handledExpressions } from '../handled-failures.ts';
import { ansibleNames } from './ansible-names.ts';
import { warnHidden, warnOfHidden } from './hidden-names.ts';
import { type Layer, type Named, type PlacedLayer, type Surroundings, typesOfMagicNames } from './layers.ts';
import { factSet, isNo, MaybeUndefinedResults, type Registered } from './maybe-undefined-results.ts';
import { PathConditions } from './path-conditions.ts';
import { weighExpressionFinding } from './proof.ts';

/** An empty default of a role says nothing about the values that replace it. */
function replaceable(type: Type): Type {
  const isEmpty =
    type.kind === 'null' ||
    (type.kind === 'map' && type.properties.size === 0 && type.rest === undefined) ||
    (type.kind === 'list' && alternatives(type.items).length === 0) ||
    (type.kind === 'string' && type.values?.join('') === '');
  return isEmpty ? anything : type;
}

/** Registers and facts so far. */
export interface Results {
  readonly types: ReadonlyMap<string, Type>;
  /** Of those that may lack what their modules return. */
  readonly doubts: ReadonlyMap<string, Registered>;
  /** What `include_vars` gave. */
  readonly included: Layer;
}

export const noResults: Results = { types: new Map(), doubts: new Map(), included: new Map() };

/** The state of a result before an include set it. */
interface Replaced {
  readonly existed: boolean;
  readonly doubt: Registered | undefined;
}

/** The most conditions that are remembered for a result that many includes set. Fewer conditions mean fewer warnings. */
const MOST_CONDITIONS = 20;

/** A name that has been given values of more types than this can have any. Merging types takes quadratic time. */
const MOST_TYPES = 20;

/** What a play begins with. */
export interface NamesStart {
  /** What all of it sees: play vars, params, the inventory's vars. */
  readonly outer: readonly PlacedLayer[];
  /** Registers and facts of earlier plays. */
  readonly results: Results;
  /** All registers of the play, where they stand. */
  readonly registers: ReadonlyMap<string, Span>;
  /** Filled with every name that is used. */
  readonly used: Set<string>;
  /** True for a tasks file that is read by itself: any name may come from who includes it. */
  readonly isOpen: boolean;
  /** True if the playbook declares its params, so that every other name must be defined in it. */
  readonly isStrict?: boolean;
  /** The values of `-e` in a playbook that declares no params. */
  readonly extraVars?: Readonly<Record<string, unknown>> | undefined;
}

/**
 * The names that are visible at a place of a play: magic names, then layers by their level, the nearest first. A var is worked out where it is used, so what it may name is what is visible there; itself it does not see.
 * Long, because every question about a name needs the same layers.
 */
export class Names implements TypeScope {
  private readonly analysis: Analysis;
  private layers: readonly PlacedLayer[];
  private readonly assumed: Map<string, Type>[] = [];
  private readonly results: Map<string, Type>;
  private readonly doubts: MaybeUndefinedResults;
  private readonly circumstances = new PathConditions();
  private readonly included: Map<string, Named>;
  /** Of this play. */
  private readonly includedHere = new Map<string, Named>();
  /** For each conditional include around this place, the results that it has set so far. */
  private readonly replacedInIncludes: Map<string, Replaced>[] = [];
  private readonly start: NamesStart;
  private readonly underway = new Set<Named>();
  private readonly workedOut = new Set<Named>();
  /** The types that vars have at this place. */
  private types = new Map<Named, Type>();
  /** Counts the changes that last longer than the place where they are made. */
  private changes = 0;
  /** Counts the uses of variables whose values may be others in a run. */
  guesses = 0;
  /** The variables whose types depend on such values. */
  private readonly guessed = new Set<Named>();
  /** True for handlers: what notifies them knows what it did. */
  private trusting = false;
  /** True while nothing is reported, because an expression copes with what is undefined. */
  private tolerating = false;

  constructor(analysis: Analysis, start: NamesStart) {
    this.analysis = analysis;
    this.start = start;
    this.results = new Map(start.results.types);
    this.doubts = new MaybeUndefinedResults(start.results.doubts);
    this.included = new Map(start.results.included);
    const found: PlacedLayer = { level: 'found', names: this.results };
    const included: PlacedLayer = { level: 'included-vars', names: this.included };
    this.layers = [...start.outer, included, found].reduce<readonly PlacedLayer[]>(insertLayer, []);
    for (const layer of start.outer) warnOfHidden(this.analysis, layer, this.hiding);
  }

  /** The layers that may hide a value by mistake. Values of `-e` that are no declared params are meant to. */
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
      if (!named || this.underway.has(named) || (isExtraVar && !loop && level !== 'params')) continue;
      if (this.mayBeReplaced(level)) this.guesses += 1;
      const type = this.inDoubt(name, isTolerant ? this.tolerated(named) : this.typeOf(named), names === this.results);
      // Other levels can add to it.
      if (type.kind === 'map' && this.analysis.machine?.mergesMaps) return anyMap;
      if (type.kind === 'null' && this.conditions.some(({ text }) => text === name)) return anything;
      return level === 'role-defaults' ? replaceable(type) : type;
    }
    const fact = this.analysis.factType(name);
    if (fact) return fact;
    if (Object.hasOwn(ansibleNames, name)) return ansibleNames[name];
    const conceivable =
      this.start.isOpen ||
      this.analysis.lacksNames ||
      this.analysis.hosts === 'broken' ||
      this.start.registers.has(name) ||
      this.assumed.some(a => a.has(name));
    return conceivable ? anything : undefined;
  }

  /** True if the inventory, or a file that was not read, can give a variable of this level another value. */
  private mayBeReplaced(level: Level): boolean {
    if (level === 'role-defaults') return true;
    return this.analysis.lacksNames && ['play', 'vars-files', 'role-vars', 'included-vars'].includes(level);
  }

  /** The vars of an include as its tasks see them: evaluated once in a playbook that declares params, otherwise at each use. */
  handedOn(vars: Layer): Layer {
    return new Map(this.start.isStrict ? [...vars.keys()].map(name => [name, this.get(name) ?? anything]) : []);
  }

  isReplaceable(name: string): boolean {
    const { level } = this.layers.find(({ names }) => names.has(name)) ?? {};
    return level === 'role-defaults' || level === 'role-params';
  }

  /** Without an inventory, only names that no inventory sets are compared: registers, facts and the variables of loops. */
  isMisspelt(name: string): boolean {
    const compared = this.layers.filter(
      ({ level, loop }) => this.analysis.hosts === 'known' || level === 'found' || loop,
    );
    const meant = surelyMeant(
      name,
      compared.flatMap(({ names }) => [...names.keys()]),
    );
    // Roles often have both `port` and `ports`, or `port` and `_port`.
    const stem = (one: string) => one.replace(/^_+/, '').replace(/[s\d]$/, '');
    // Two more letters, as in `ceph_pools` and `cephfs_pools`, make another name.
    return meant !== undefined && stem(meant) !== stem(name) && Math.abs(meant.length - name.length) < 2;
  }

  /** True if the playbook gives the name a value here. */
  has(name: string): boolean {
    return this.layers.some(({ names }) => names.has(name));
  }

  names(): Iterable<string> {
    const all = new Set<string>(magicNames);
    for (const { names } of this.layers) for (const name of names.keys()) all.add(name);
    return all;
  }

  get hint(): string | undefined {
    return this.analysis.hosts === 'unknown' ? NAME_INVENTORY : undefined;
  }

  /** Checks a template at this place, reports what is wrong, and gives its type. */
  check(template: TypedTemplate): Type {
    const guessesBefore = this.guesses;
    const { type, diagnostics, uses, lookups } = template.check(this);
    for (const use of uses) {
      this.start.used.add(use.name);
      const set = this.start.registers.get(use.name);
      if (!use.tolerant && set && !this.isSet(use.name)) {
        // A tasks file that is checked alone can have the result of a task before it.
        const isSure = !this.analysis.lacksNames && !this.start.isOpen;
        const report = isSure ? this.analysis.error : this.analysis.warning;
        report.call(
          this.analysis,
          'unset-register',
          use.span,
          `\`${use.name}\` is used before the task that registers it`,
          {
            doubt: isSure ? this.analysis.doubtOfTask : 'unproven',
            absent: { kind: 'variable', name: use.name },
            isMinor: !isSure && this.underway.size > 0,
            related: [{ span: set, message: 'registered here' }],
            hint: `move the task up, or test it with \`${use.name} is defined\``,
          },
        );
      }
    }
    if (lookups.length > 0) this.analysis.noteLookups(lookups, this.isOptional || this.analysis.isFailureHandled);
    const { mayBeSkipped } = this.analysis;
    const place = {
      mayBeSkipped,
      usesGuesses: this.guesses > guessesBefore,
      isStrict: this.isStrict,
    };
    this.analysis.report(...diagnostics.map(finding => weighExpressionFinding(finding, place)));
    return type;
  }

  /** For names that are used without a template. */
  noteUsed(names: readonly string[]): void {
    for (const name of names) this.start.used.add(name);
  }

  /** Checks the name of a step, which is only shown. */
  checkTitle(title: TypedTemplate): void {
    const handled = handledExpressions('the name is shown as it is written');
    this.analysis.handling(handled, () => this.check(title));
  }

  /**
   * An undefined name is an error if the playbook declares its params, or if the task surely runs. Otherwise the name may
   * come from the inventory or from `-e`, or the task may never run.
   */
  get undefinedNameIs(): 'error' | 'warning' {
    const isReached = this.analysis.hosts === 'known' && this.conditions.length === 0;
    return this.start.isStrict || isReached ? 'error' : 'warning';
  }

  /** True if the playbook declares params. */
  get isStrict(): boolean {
    return this.start.isStrict === true;
  }

  /** True if this place may never be reached, so that what is missing here need not stop the run. Never in a playbook that declares params. */
  get isOptional(): boolean {
    return !this.start.isStrict && this.circumstances.hasWritten;
  }

  /** Checks conditions one after the other: what one tests with `is defined` counts as defined for those after it. */
  checkConditions(conditions: readonly TypedTemplate[]): void {
    for (const condition of conditions) {
      this.check(condition);
      this.suppose(condition);
    }
    this.circumstances.write(conditions);
  }

  /** What is inside is done only where these conditions hold, which are checked elsewhere. */
  supposing<T>(conditions: readonly TypedTemplate[], inside: () => T): T {
    return this.inScope(() => {
      for (const condition of conditions) this.suppose(condition);
      return inside();
    });
  }

  /** This is only done where a tag of it is asked for. */
  supposeTagged(): void {
    this.circumstances.supposeTagged();
    this.analysis.mayBeSkipped = true;
    this.types = new Map();
  }

  private suppose(condition: TypedTemplate): void {
    this.analysis.mayBeSkipped ||= !condition.literal || isNo(condition);
    for (const name of condition.definedWhenTrue) this.assumed.at(-1)?.set(name, anything);
    this.circumstances.suppose(condition, name => this.doubts.conditionsOf(name));
    this.types = new Map();
  }

  /** What conditions around this place test with `is defined` or `in`, besides names. */
  get testedPaths(): readonly string[] {
    const paths: string[] = [];
    for (const scope of this.assumed) for (const path of scope.keys()) if (path.includes('.')) paths.push(path);
    return paths;
  }

  get surroundings(): Surroundings {
    return { layers: this.layers, when: this.circumstances.written };
  }

  /** The conditions under which this place is reached. */
  get conditions(): readonly Conjunct[] {
    return this.circumstances.conditions;
  }

  /** Runs `inside` with more names; what `checkConditions` finds holds until its end. */
  within<T>(level: Level, names: Layer, inside: () => T, loop?: PlacedLayer['loop']): T {
    const before = this.layers;
    const layer: PlacedLayer = { level, names, outer: before, ...(loop ? { loop } : {}) };
    warnOfHidden(this.analysis, layer, this.hiding);
    return this.inScope(() => {
      if (names.size === 0) return inside();
      this.layers = insertLayer(before, layer);
      this.types = new Map();
      const result = inside();
      this.checkUnused(names);
      this.layers = before;
      return result;
    });
  }

  /** What is supposed inside holds only there. */
  private inScope<T>(inside: () => T): T {
    return this.restoringTypes(() => {
      this.assumed.push(new Map());
      this.circumstances.enter();
      const result = this.analysis.inScope(inside);
      this.assumed.pop();
      this.circumstances.leave();
      return result;
    });
  }

  /** Afterwards, vars have the types from before, unless something changed that lasts longer. */
  private restoringTypes<T>(inside: () => T): T {
    const { types, changes } = this;
    const result = inside();
    this.types = changes === this.changes ? types : new Map();
    return result;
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
    return this.restoringTypes(() => {
      this.layers = added.reduce<readonly PlacedLayer[]>(insertLayer, before);
      this.types = new Map();
      const result = inside();
      for (const { names } of added) this.checkUnused(names);
      this.layers = before;
      return result;
    });
  }

  /** Without doubts about results: for handlers, which are done only where a task that changed something names them. */
  withoutDoubts<T>(inside: () => T): T {
    return this.restoringTypes(() => {
      this.trusting = true;
      this.types = new Map();
      const result = inside();
      this.trusting = false;
      return result;
    });
  }

  /** Something that layers hold is another now. */
  renewed(): void {
    this.changed();
  }

  /** Checks the play vars that no task has used. */
  finish(): void {
    for (const { names } of this.start.outer) this.checkUnused(names);
    this.checkUnused(this.includedHere);
  }

  private checkUnused(layer: Layer): void {
    const handled = handledExpressions('nothing needs this value');
    for (const named of layer.values()) {
      if (!this.workedOut.has(named)) this.analysis.handling(handled, () => this.typeOf(named));
    }
  }

  /** A register or a fact, from here on. `span` is where it gets its name; `how`, how sure a register is. */
  set(name: string, type: Type, span: Span, how?: Omit<Registered, 'at' | 'mayBeUnset'>): void {
    const isParam = this.hiding.some(({ level, names }) => level === 'params' && names.has(name));
    if (isParam) warnHidden(this.analysis, name, span, 'params');
    const before = this.results.get(name);
    for (const replaced of this.replacedInIncludes) {
      if (!replaced.has(name))
        replaced.set(name, { existed: before !== undefined, doubt: this.doubts.known.get(name) });
    }
    const merged = before ? union(before, type) : type;
    this.results.set(name, alternatives(merged).length > MOST_TYPES ? anything : merged);
    this.doubts.set(name, how && { ...how, mayBeUnset: false, at: span });
    this.changed();
  }

  /** Analyzes an include. Where its conditions are false, the names of results in it keep those that they had. */
  maybeEntering<T>(when: readonly TypedTemplate[], inside: () => T): T {
    if (when.length === 0) return this.analysis.including(inside);
    const entry = new Set(this.conditions.map(({ identity }) => identity));
    const replaced = new Map<string, Replaced>();
    this.replacedInIncludes.push(replaced);
    const result = this.analysis.including(inside);
    this.replacedInIncludes.pop();
    for (const [name, { existed, doubt }] of replaced) {
      const registered = this.doubts.known.get(name);
      if (!existed || !registered) continue;
      const own = registered.conditions.filter(({ identity }) => !entry.has(identity));
      const conditions = new Map([...(doubt?.conditions ?? []), ...own].map(one => [one.identity, one]));
      this.doubts.set(name, { ...registered, conditions: [...conditions.values()].slice(-MOST_CONDITIONS) });
    }
    this.changed();
    return result;
  }

  /** A fact, from here on. What several tasks set counts as set by one of them. */
  setFact(name: string, type: Type, span: Span, mayBeUntagged: boolean): void {
    const isFirst = !this.results.has(name);
    const mayBeSkipped = mayBeUntagged || this.conditions.length > 0;
    // Then a var or a gathered fact of this name keeps its value.
    const hasOtherValue = isFirst && mayBeSkipped && (this.isSet(name) || this.analysis.factType(name) !== undefined);
    this.set(name, hasOtherValue ? anything : type, span);
    if (isFirst) this.doubts.set(name, factSet(name, { conditions: this.conditions, mayBeUntagged, at: span }));
  }

  /** Of a fact that nothing else gives a value. Without params, an inventory or a role may give it one. */
  unset(name: string): MaybeUndefined | undefined {
    if (this.trusting || this.assumed.some(a => a.has(name))) return undefined;
    if (this.layers.some(({ names }) => names !== this.results && names.has(name))) return undefined;
    return this.isStrict ? this.doubts.about(name, 'fact', this.circumstances) : undefined;
  }

  /** As `MaybeUndefinedResults.doubt`. */
  doubt(...[registers, how]: Parameters<MaybeUndefinedResults['doubt']>): () => void {
    const restore = this.doubts.doubt(registers, how);
    this.changed();
    return () => {
      restore();
      this.changed();
    };
  }

  /** What a file has for names, from here on. */
  include(vars: Layer): void {
    warnOfHidden(this.analysis, { level: 'included-vars', names: vars }, this.hiding);
    for (const [name, named] of vars) {
      // What was there before may be there still, where a condition left this out.
      const before = this.included.get(name);
      this.included.set(name, before ? anything : named);
      this.includedHere.set(name, named);
    }
    this.changed();
  }

  /** What later plays see of this one, so far. */
  get known(): Results {
    return { types: this.results, doubts: this.doubts.known, included: this.included };
  }

  private inDoubt(name: string, type: Type, isResult: boolean): Type {
    if (this.trusting || this.circumstances.isAsked(name)) return withoutMaybeUndefined(type);
    const doubt = isResult ? this.doubts.about(name, 'result', this.circumstances) : undefined;
    if (!doubt || (isSettledByDefined(doubt) && this.assumed.some(a => a.has(name)))) return type;
    if (this.isStrict) return withMaybeUndefined(type, doubt);
    const isUnguarded = this.doubts.isUnguarded(name, doubt, this.circumstances);
    return isUnguarded ? withMaybeUndefined(type, { ...doubt, yieldsToAnyCondition: true }) : type;
  }

  private isSet(name: string): boolean {
    return this.has(name) || this.assumed.some(a => a.has(name));
  }

  /** The type of a var whose value may be undefined here. What is wrong with it is reported where it is needed, or at the end. */
  private tolerated(named: Named): Type {
    const before = this.tolerating;
    this.tolerating = true;
    const type = this.typeOf(named);
    this.tolerating = before;
    return type;
  }

  private typeOf(named: Named): Type {
    if (!('check' in named)) return named;
    if (this.guessed.has(named)) this.guesses += 1;
    const guessesBefore = this.guesses;
    const known = this.types.get(named);
    if (known && (this.tolerating || this.workedOut.has(named))) return known;
    if (!this.tolerating) this.workedOut.add(named);
    this.underway.add(named);
    const type = this.tolerating ? this.typeOnly(named) : this.check(named);
    this.underway.delete(named);
    this.types.set(named, type);
    if (this.guesses > guessesBefore) this.guessed.add(named);
    return type;
  }

  private typeOnly(template: TypedTemplate): Type {
    const { type, uses } = template.check(this);
    for (const { name } of uses) this.start.used.add(name);
    return type;
  }

  private changed(): void {
    this.changes += 1;
    this.types = new Map();
  }
}
