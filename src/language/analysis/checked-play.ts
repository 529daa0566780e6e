// The result of analyzing a play, from which a plan is made once the hosts and inputs are known.
import type { Handler, inheritedSettings, LateVarsFile, Step, Task } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import type { Json } from '../../core/value.ts';
import type { PasswordHash } from '../runtime/crypt.ts';
import type { Schema } from '../schemas/schema-walk.ts';
import type { Vars } from '../syntax/parse-values.ts';
import type { TypedTemplate } from '../templates/template.ts';
import type { Type } from '../types/types.ts';

/** The settings that tasks inherit from the enclosing play, blocks and imports, unless they override them. */
export type Inherited = Pick<
  Task,
  | (typeof inheritedSettings)[number]['name']
  | 'environment'
  | 'login'
  | 'delegateFacts'
  | 'anyErrorsFatal'
  | 'notifyLate'
> & {
  readonly notify?: Task['notify'];
  readonly noLog?: boolean;
};

/** The options for prompting the user for a `vars_prompt` variable. */
export interface Prompt {
  readonly isHidden: boolean;
  /** True if the user must enter the value twice. */
  readonly isConfirmed: boolean;
  /** How to hash the entered text to get the value. */
  readonly hash?: { readonly name: PasswordHash; readonly salt?: string; readonly saltSize?: number };
}

/** A typed input of a play. It is required unless it has a default. */
export interface Param {
  readonly name: string;
  readonly span: Span;
  readonly schema: Schema;
  readonly type: Type;
  readonly description?: string | undefined;
  readonly secret: boolean;
  /** Set if the param comes from `vars_prompt`. Such params do not rule out undeclared inputs. */
  readonly prompt?: Prompt;
  /** The default value, which may be an expression that uses earlier params. */
  readonly default?: TypedTemplate | undefined;
}

/** A play that is checked as far as possible without hosts and inputs. */
export interface CheckedPlay {
  readonly id: string;
  readonly span: Span;
  readonly name?: TypedTemplate;
  /**
   * The play's hosts, which render to a pattern or a list of patterns. Like the play's other templates, this one can
   * use only the params and the play's vars.
   */
  readonly hosts: TypedTemplate;
  readonly expectHosts?: TypedTemplate;
  readonly forks?: TypedTemplate;
  readonly order?: TypedTemplate;
  /** The batch size, which renders to a number, a percentage such as `30%`, or a list of these. */
  readonly serial?: TypedTemplate;
  readonly maxFailPercentage?: TypedTemplate;
  readonly anyErrorsFatal: boolean;
  readonly forceHandlers?: TypedTemplate;
  readonly lowersFaultTolerance: boolean;
  /** Whether the play gathers facts. Undefined if it does not set `gather_facts`. */
  readonly gathersFacts: boolean | undefined;
  readonly factPath: TypedTemplate | undefined;
  readonly strategy?: TypedTemplate;
  readonly params: readonly Param[];
  /** The values of `-e`; undefined if the playbook declares params. */
  readonly extraVars: Readonly<Record<string, Json>> | undefined;
  readonly extraTemplates: ReadonlyMap<string, TypedTemplate>;
  /** True for the first play of every playbook after the first, in a run of several playbooks. */
  readonly beginsPlaybook?: true;
  readonly lateFiles: readonly LateVarsFile[];
  readonly vars: Vars;
  /** The variables of the files in `vars_files`. */
  readonly fileVars: Vars;
  /** The settings that the play's tasks inherit. */
  readonly inherited: Inherited;
  /** The conditions of the `import_playbook` that imported the play. They apply to each task. */
  readonly when: readonly TypedTemplate[];
  readonly tasks: readonly Step[];
  readonly handlers: readonly Handler[];
  /** The role variables that are visible to the whole play. */
  readonly roleVars: Vars;
  readonly roleDefaults: Vars;
}
