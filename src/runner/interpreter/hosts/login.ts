import { isDeepStrictEqual } from 'node:util';
import { connectionVarNames, parseAnsibleBoolean, readConnectionVar } from '../../../core/ansible/connection-vars.ts';
import { Failure } from '../../../core/failure.ts';
import {
  AS_ROOT,
  type Become,
  type ConnectionVars,
  type Inventory,
  type InventoryHost,
  type Login,
} from '../../../core/inventory.ts';
import type { LoginTemplates, Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import { computedTemplate, literalValue, type Scope, type Template } from '../../../core/template.ts';
import { OMIT, Unknown, type Value } from '../../../core/value.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { implicitAddress } from '../variables/run-inventory.ts';
import { type Layer, valuesLayer, varsLayer } from '../variables/scope.ts';
import { allHold, numberIfKnown, textOf } from '../variables/values.ts';

const ROOT = 'root';

/**
 * A task's overrides of the inventory's login settings. The password is kept separate, because the login appears in
 * events.
 */
export interface TaskLogin {
  readonly login: Login;
  readonly becomePassword: string | undefined;
}

/**
 * Determines a task's user and connection. As in Ansible, variables such as `ansible_user` take precedence over
 * keywords. They are looked up in `hostScope`, the scope of the host that executes the task. Throws Failure
 * `invalid-value` or `unreachable`.
 */
export function loginOf(
  { login: taskLogin, span }: Task,
  scope: Scope,
  host: InventoryHost,
  hostScope: Scope,
): TaskLogin | Unknown {
  const templates = { ...taskLogin, ...becomeOfHost(span, hostScope) };
  const isBecoming = templates.become ? allHold([templates.become], scope) : false;
  const user = nameIn(templates.user, scope, 'remote_user');
  const port = numberIfKnown(templates.port, scope, 'port') || undefined;
  for (const value of [isBecoming, user]) if (value instanceof Unknown) return value;
  const become = isBecoming === true ? becomeOf(templates, scope) : undefined;
  if (become instanceof Unknown) return become;
  const keywordVars: ConnectionVars = withoutUndefined({
    connection: templates.connection,
    user: typeof user === 'string' ? user : undefined,
    port,
  });
  const connectionVars = withVariables(keywordVars, host, hostScope, become !== undefined);
  if (connectionVars instanceof Unknown) return connectionVars;
  const { becomePassword, unsupportedConnection, via: _, ...login } = connectionVars;
  if (unsupportedConnection !== undefined)
    throw new Failure(
      'unreachable',
      `${host.name} cannot be reached: quorate has no connection \`${unsupportedConnection}\``,
    );
  return { login: { ...login, ...(become ? { become } : {}) }, becomePassword };
}

/** Exposes a host's connection settings to tasks as variables such as `ansible_user`. */
export function loginNamesOfHost({ connection, address, user, port }: InventoryHost): Layer {
  return valuesLayer('login', {
    ansible_connection: connection,
    ansible_ssh_host: address,
    ...(user === undefined ? {} : { ansible_user: user, ansible_ssh_user: user }),
    ...(port === undefined ? {} : { ansible_port: port, ansible_ssh_port: port }),
  });
}

/** Exposes the connection keywords of a play or task as variables such as `ansible_user`. */
export function loginNamesOfKeywords({ connection, user, port }: LoginTemplates = {}): readonly Layer[] {
  const templates = { ansible_user: user, ansible_ssh_user: user, ansible_port: port, ansible_ssh_port: port };
  const given = Object.entries(templates).flatMap(([name, template]) => (template ? [[name, template] as const] : []));
  return [
    ...(connection ? [valuesLayer('login', { ansible_connection: connection })] : []),
    ...varsLayer('login', new Map(given)),
  ];
}

/** Overrides the keywords' settings with connection variables, omitting values that the inventory already has. */
function withVariables(
  keywordVars: ConnectionVars,
  host: InventoryHost,
  scope: Scope,
  isBecoming: boolean,
): ConnectionVars | Unknown {
  const connectionVars = { ...keywordVars };
  for (const [name, property] of Object.entries(connectionVarNames)) {
    const value = property === 'becomePassword' && !isBecoming ? undefined : scope.get(name);
    if (value instanceof Unknown) return value;
    if (value === undefined || value === null || value === OMIT) continue;
    const read = readConnectionVar(name, value);
    if ('wanted' in read) throw new Failure('invalid-value', `\`${name}\` must be ${read.wanted}`, { note: read.hint });
    // `ansible_host` defaults to the host's name.
    const written = host.vars[name] ?? (name === 'ansible_host' ? (implicitAddress(host) ?? host.name) : undefined);
    const isFromInventory = host.templates?.has(name)
      ? isDeepStrictEqual(read[property], host[property])
      : value === written;
    if (isFromInventory) delete connectionVars[property];
    else Object.assign(connectionVars, read);
  }
  return connectionVars;
}

function becomeOfHost(span: Span, scope: Scope): LoginTemplates {
  const variable = (name: string, read = (value: Value) => value): Template | undefined => {
    const value = scope.get(name);
    return value === undefined ? undefined : computedTemplate(span, () => read(value));
  };
  // An INI inventory can give this boolean as a string.
  const become = variable('ansible_become', value =>
    typeof value === 'string' ? parseAnsibleBoolean(value) === true : value,
  );
  const becomeUser = variable('ansible_become_user');
  const becomeFlags = variable('ansible_become_flags');
  return withoutUndefined({ become, becomeUser, becomeFlags });
}

function becomeOf({ becomeUser, becomeFlags }: LoginTemplates, scope: Scope): Become | Unknown {
  const user = nameIn(becomeUser, scope, 'become_user') ?? ROOT;
  const flags = becomeFlags?.render(scope) ?? '-H';
  if (user instanceof Unknown) return user;
  if (flags instanceof Unknown) return flags;
  return { user, flags: textOf(flags).split(/\s+/).filter(Boolean) };
}

function nameIn(template: Template | undefined, scope: Scope, keyword: string): string | undefined | Unknown {
  const value = template?.render(scope);
  if (value === undefined || value === null || value === '') return undefined;
  if (value instanceof Unknown) return value;
  if (typeof value === 'string' && /^[\w.][\w.@\\-]*\$?$/.test(value)) return value;
  throw new Failure('invalid-value', `${keyword} needs the name of a user, not ${textOf(value)}`, {
    span: template?.span,
  });
}

/**
 * Returns the inventory name of the host that actually executes a task for `host`, so that guards check the right
 * machine. For a local connection, that is this machine. If a variable overrides the address, it is the host with that
 * address.
 */
export function executionHost(host: InventoryHost, login: Login, inventory: Inventory): { on: string; as?: Login } {
  if (Object.keys(login).length === 0) return { on: host.name };
  const { address, ...withoutAddress } = login;
  const { connection, port, address: target } = { ...host, ...login };
  if (connection === 'local') {
    const here = host.connection === 'local' ? host : inventory.hosts.values().find(one => one.connection === 'local');
    return { on: (here ?? host).name, as: withoutAddress };
  }
  const isReached = (one: InventoryHost) =>
    (one.address === target || one.name === target) && (one.port ?? 22) === (port ?? 22);
  const isRedirected = (address !== undefined || login.port !== undefined) && !isReached(host);
  const other = isRedirected ? inventory.hosts.values().find(isReached) : undefined;
  return other ? { on: other.name, as: { ...login, settingsOf: host.name } } : { on: host.name, as: login };
}

/**
 * The login for other hosts that a module contacts: the same user and options, with the address and connection of the
 * inventory.
 */
export function loginOfPeers(login: Login): Login {
  const { settingsOf: _settingsOf, address: _address, port: _port, connection: _connection, ...shared } = login;
  return shared;
}

/**
 * The login for guards: root if the task becomes root; otherwise the login user, who may have more permissions than the
 * user of `become`.
 */
export function loginOfGuards({ become, ...login }: Login): Login {
  return become?.user === ROOT ? { ...login, become } : login;
}

/** The login for the run's own reads, outside of tasks: root if any task becomes root, otherwise undefined. */
export function loginOfRun(tasks: Iterable<Task>): Login | undefined {
  for (const { login } of tasks) {
    const { become, becomeUser } = login ?? {};
    const user = becomeUser ? literalValue(becomeUser) : null;
    if (literalValue(become) === true && (user === null || user === ROOT)) return { become: AS_ROOT };
  }
  return undefined;
}
