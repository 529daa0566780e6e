import { withDoubt } from '../../../core/diagnostic.ts';
import type { Locate } from '../../../core/source.ts';
import { EVERY_NAME } from '../../../core/template.ts';
import { changingMethods } from '../../runtime/methods/changes.ts';
import { macroSignatures } from '../../runtime/statements/macros.ts';
import {
  BODY,
  type Body,
  type ForStatement,
  type IfStatement,
  type ParsedTemplate,
  type Statement,
} from '../../syntax/expressions/statements/syntax.ts';
import type { Node, Word } from '../../syntax/expressions/syntax.ts';
import {
  alternatives,
  anyList,
  anyMap,
  anything,
  booleanType,
  integerType,
  isOpen,
  itemsOf,
  type Property,
  stringType,
  type Type,
} from '../../types/types.ts';
import { check } from './check.ts';
import { anyNames, type CheckedExpression, runToCheck, type TypeScope } from './checked.ts';
import { StatementScope } from './statement-scope.ts';
import { type Enclosing, withDefined } from './walk.ts';

/** Walks a template once and checks each expression against the variables that are set at that point. */
export function checkStatements(template: ParsedTemplate, types: TypeScope): CheckedExpression {
  const { body, macros, extended } = template;
  const checker = new StatementChecker(template);
  const scope = new StatementScope(types);
  checker.body(body, scope, new Set());
  if (extended) checker.other(checkStatements(extended, scope), scope);
  // A macro is called later, so it sees every variable set at the template's top level.
  for (const { parameters, body: lines } of macros.values()) {
    const inner = new StatementScope(scope);
    for (const { name, default: usual } of parameters) {
      if (usual) checker.expression(usual, inner, new Set());
      inner.set(name.text, anything);
    }
    checker.branch(lines, inner, new Set());
  }
  return runToCheck(stringType, checker.found);
}

class StatementChecker {
  readonly found: CheckedExpression[] = [];
  readonly #locate: Locate;
  readonly #macros: ReturnType<typeof macroSignatures>;
  readonly #changesValues: boolean;

  constructor(template: ParsedTemplate) {
    this.#changesValues = changingMethods.some(({ name }) => template.words.has(name));
    this.#locate = template.locate;
    this.#macros = macroSignatures(template);
  }

  expression(node: Node, scope: StatementScope, defined: ReadonlySet<string>): Type {
    const enclosing: Enclosing = { defined, macro: name => this.#macros.get(name) };
    const checked = check(node, scope, this.#locate, false, enclosing);
    this.other(checked, scope);
    return checked.type;
  }

  /** Records a check's result, omitting uses of variables that the template sets itself. */
  other(checked: CheckedExpression, scope: StatementScope): void {
    this.found.push({ ...checked, uses: checked.uses.filter(({ name }) => !scope.sets(name)) });
  }

  body(body: Body, scope: StatementScope, defined: ReadonlySet<string>): void {
    for (const statement of body) this.#statement(statement, scope, defined);
  }

  /** Checks statements that may never be reached, and marks their errors as unproven. */
  branch(body: Body, scope: StatementScope, defined: ReadonlySet<string>): void {
    const from = this.found.length;
    this.body(body, scope, defined);
    for (const checked of this.found.splice(from)) {
      const diagnostics = checked.diagnostics.map(finding => withDoubt(finding, 'unproven'));
      this.found.push({ ...checked, diagnostics });
    }
  }

  #statement(statement: Statement, scope: StatementScope, defined: ReadonlySet<string>): void {
    switch (statement.kind) {
      case 'text':
      case 'macro':
        break;
      case 'output':
        this.expression(statement.of, scope, defined);
        break;
      case 'if':
        this.#if(statement, scope, defined);
        break;
      case 'for':
        this.#for(statement, scope, defined);
        break;
      case 'set': {
        const type = this.expression(statement.value, scope, defined);
        assign(scope, statement.targets, this.#changesValues ? withAnyContent(type) : type);
        break;
      }
      case 'set-member':
        this.expression(statement.value, scope, defined);
        scope.set(statement.of.text, anyMap);
        break;
      case 'do':
        this.expression(statement.value, scope, defined);
        break;
      case 'break':
      case 'continue':
        break;
      case 'call': {
        this.expression(statement.call, scope, defined);
        const inner = new StatementScope(scope);
        for (const { name } of statement.parameters) inner.set(name.text, anything);
        this.body(statement.body, inner, defined);
        break;
      }
      case 'block':
        this.body(statement.body, new StatementScope(scope), defined);
        break;
      case 'include':
        this.other(checkStatements(statement.template, scope), scope);
        break;
      case 'include-named': {
        this.expression(statement.name, scope, defined);
        // An include with a computed name may use any variable, like a template lookup.
        const span = this.#locate(statement.name.start, statement.name.end);
        const uses = [{ name: EVERY_NAME, span, tolerant: true }];
        this.found.push({ ...runToCheck(stringType), uses, lookups: [{ plugin: 'template', span, tolerant: true }] });
        break;
      }
      case 'import':
        // An imported template cannot see this scope, so report only errors that do not depend on variables.
        this.found.push({ ...checkStatements(statement.template, anyNames), uses: [], lookups: [] });
        if (statement.as !== undefined) scope.set(statement.as, anyMap);
        for (const as of statement.names.values()) scope.set(as, anything);
        break;
      case 'set-block':
        scope.set(statement.target.text, this.#filtered(statement.filtered, statement.body, scope, defined));
        break;
      case 'filter':
        this.#filtered(statement.filtered, statement.body, scope, defined);
        break;
      case 'with': {
        const inner = new StatementScope(scope);
        for (const { name, value } of statement.bindings) inner.set(name.text, this.expression(value, scope, defined));
        this.body(statement.body, inner, defined);
        break;
      }
    }
  }

  #if({ branches, otherwise }: IfStatement, scope: StatementScope, defined: ReadonlySet<string>): void {
    const branchScopes: StatementScope[] = [];
    let left = defined;
    for (const { condition, body } of branches) {
      this.expression(condition, scope, left);
      const inner = new StatementScope(scope, { isBranch: true });
      this.branch(body, inner, withDefined(left, condition, true));
      branchScopes.push(inner);
      left = withDefined(left, condition, false);
    }
    const rest = new StatementScope(scope, { isBranch: true });
    this.branch(otherwise, rest, left);
    scope.join([...branchScopes, rest]);
  }

  #for(
    { targets, over, filter, body, otherwise }: ForStatement,
    scope: StatementScope,
    defined: ReadonlySet<string>,
  ): void {
    const type = this.expression(over, scope, defined);
    const item = isOpen(type) ? anything : itemsOf(type);
    const inner = new StatementScope(scope, { isBranch: true });
    assign(inner, targets, item);
    const kept = filter ? withDefined(defined, filter, true) : defined;
    if (filter) this.expression(filter, inner, defined);
    inner.set('loop', loopType(item));
    this.branch(body, inner, kept);
    this.branch(otherwise, new StatementScope(scope), defined);
  }

  #filtered(filtered: Node, body: Body, scope: StatementScope, defined: ReadonlySet<string>): Type {
    this.body(body, new StatementScope(scope), defined);
    const inner = new StatementScope(scope);
    inner.set(BODY, anything);
    return this.expression(filtered, inner, defined);
  }
}

/** Widens a map or list type to any content, because a method such as `update` or `append` can put anything into it. */
function withAnyContent(type: Type): Type {
  if (type.kind === 'map') return anyMap;
  return type.kind === 'list' ? anyList : type;
}

function assign(scope: StatementScope, targets: readonly Word[], type: Type): void {
  const lists = alternatives(type).filter(t => t.kind === 'list');
  const items = lists.length > 0 && lists.length === alternatives(type).length ? itemsOf(type) : anything;
  for (const { text } of targets) scope.set(text, targets.length === 1 ? type : items);
}

function loopType(item: Type): Type {
  const there = (type: Type, optional = false): Property => ({ type, optional });
  const numbers = ['index', 'index0', 'revindex', 'revindex0', 'length', 'depth', 'depth0'];
  return {
    kind: 'map',
    properties: new Map([
      ...numbers.map(name => [name, there(integerType)] as const),
      ['first', there(booleanType)],
      ['last', there(booleanType)],
      ['previtem', there(item, true)],
      ['nextitem', there(item, true)],
    ]),
  };
}
