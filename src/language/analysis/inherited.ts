import { type Include, inheritedSettings, type LoginTemplates, type SettingRow, type Task } from '../../core/plan.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { applyKeywords } from '../syntax/keywords.ts';
import type { Values } from '../syntax/parse-keywords.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { anyList, anyMap, booleanType, integerType, numberType, stringType, union } from '../types/types.ts';
import type { Inherited } from './checked-play.ts';
import { type Context, checkKeyword, checkTemplate } from './context.ts';

/** The keywords whose settings are inherited by nested tasks. */
type InheritedKeywords = Omit<typeof applyKeywords, 'name' | 'tags' | 'vars' | 'when'>;

const anyEnvironment = union(anyMap, anyList);

/** Returns the settings for nested steps, by merging the given keywords over the inherited settings. */
export function inherit(context: Context, values: Values<InheritedKeywords>): Inherited {
  const { analysis, handlers, inherited } = context;
  const { environment, notify } = values;
  const variables = environment && checkTemplate(context, environment, anyEnvironment, '`environment`');
  const late = notify ? handlers.late(analysis, notify) : [];
  for (const template of notify?.late ?? []) context.names.check(template);
  return {
    ...inherited,
    ...withoutUndefined({
      environment: variables && [...(inherited.environment ?? []), variables],
      login: loginOf(context, values),
      noLog: values.no_log?.value,
      anyErrorsFatal: values.any_errors_fatal?.value,
      delegateFacts: values.delegate_facts?.value,
      notify: notify && handlers.idsOf(analysis, notify.names),
      notifyLate: late.length > 0 ? late : undefined,
    }),
    ...settingsOf(context, values, inheritedSettings),
  };
}

/**
 * Splits a dynamic include's settings into its own and its tasks'. As in Ansible, the tasks inherit only `apply` and
 * the enclosing settings, plus the include's `no_log`.
 */
export function settingsOfInclude(
  context: Context,
  values: Values<Pick<InheritedKeywords, 'run_once' | 'ignore_errors' | 'no_log'>>,
): { readonly own: Pick<Include, 'runOnce' | 'ignoreErrors' | 'noLog'>; readonly inside: Inherited } {
  const { runOnce, ignoreErrors } = { ...context.inherited, ...settingsOf(context, values, inheritedSettings) };
  const noLog = values.no_log?.value ?? context.inherited.noLog;
  return {
    own: withoutUndefined({ runOnce, ignoreErrors, noLog }),
    inside: { ...context.inherited, ...withoutUndefined({ noLog }) },
  };
}

const types = { boolean: booleanType, integer: integerType, number: numberType, string: stringType } as const;

/** Type-checks and returns the settings from `rows` that are present in `values`. */
export function settingsOf(
  context: Context,
  values: { readonly [Keyword in SettingRow['keyword']]?: TypedTemplate | undefined },
  rows: readonly SettingRow[],
): { readonly [Name in SettingRow['name']]?: TypedTemplate } {
  const found: { [Name in SettingRow['name']]?: TypedTemplate } = {};
  const inherited: Pick<Task, SettingRow['name']> = context.inherited;
  for (const { name, keyword, type } of rows) {
    const template = checkKeyword(context, values[keyword], types[type], keyword, inherited[name]);
    if (template) found[name] = template;
  }
  return found;
}

/** Returns the settings that determine how tasks log in and as which user, or undefined if none is set. */
function loginOf(context: Context, values: Values<InheritedKeywords>): LoginTemplates | undefined {
  const { login: outer = {} } = context.inherited;
  const login = {
    ...outer,
    ...withoutUndefined({
      become: checkKeyword(context, values.become, booleanType, 'become', outer.become),
      becomeUser: checkKeyword(context, values.become_user, stringType, 'become_user', outer.becomeUser),
      becomeFlags: checkKeyword(context, values.become_flags, stringType, 'become_flags', outer.becomeFlags),
      user: checkKeyword(context, values.remote_user, stringType, 'remote_user', outer.user),
      port: checkKeyword(context, values.port, integerType, 'port', outer.port),
      connection: values.connection,
    }),
  };
  return Object.keys(login).length === 0 ? undefined : login;
}
