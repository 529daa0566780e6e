// Statically derives what a playbook's tasks do to the etcd nodes.
import type { MembershipRisk, Risk } from '../../core/guard.ts';
import type { Json } from '../../core/value.ts';
import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { expressionsIn, staticValue, textIfKnown } from '../../language/analysis/occurrences/static-values.ts';
import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { checksMembers, hasWords, programOf, savesSnapshot, takesSnapshot } from '../task-effects.ts';
import type { Action } from './action.ts';
import { hostOf, type Node, Nodes } from './nodes.ts';
import { OverlayReader } from './overlay-edits.ts';

/** Splits the action types into one union member per kind, so that a `switch` can narrow them. */
type ByKind<A extends Action> = A extends Action
  ? { [Kind in A['kind']]: A & { readonly kind: Kind } }[A['kind']]
  : never;

export type ProcedureStep<Kind = Action['kind']> = Extract<ByKind<Action>, { readonly kind: Kind }> & {
  readonly at: TaskOccurrence;
};

/** The steps of a sequence of tasks, and the nodes that they name. */
export interface Procedure {
  readonly steps: readonly ProcedureStep[];
  readonly nodes: readonly Node[];
}

export function procedureOf(occurrences: readonly TaskOccurrence[]): Procedure {
  const done = occurrences.filter(isDone);
  const own = done.filter(({ isCalled }) => !isCalled);
  const nodes = new Nodes(own);
  const overlays = new OverlayReader(own, nodes);
  const steps = done.flatMap((at): readonly ProcedureStep[] => {
    if (at.isCalled) return [{ kind: 'unknown', mayAffectEtcd: true, at }];
    const actions = [...actionsOf(at, nodes, overlays)];
    if (at.task.notify.length > 0) actions.push({ kind: 'unknown', mayAffectEtcd: true });
    return actions.map(action => ({ ...action, at }));
  });
  return { steps, nodes: nodes.all };
}

/** False for a task that is disabled by `when: false`, or that only previews its changes in check mode. */
function isDone({ task, conditions, names }: TaskOccurrence): boolean {
  const isDry = task.checkMode !== undefined && staticValue(task.checkMode, names) === true;
  return !conditions.has('false') && (!isDry || task.module.kind === 'observe');
}

/** The nodes that a step names. */
export function nodesOf(step: ProcedureStep): readonly Node[] {
  if (step.kind === 'commit') return step.edits.flatMap(({ present, absent }) => [...present, ...absent]);
  return 'node' in step && step.node ? [step.node] : [];
}

export const isChange = (step: ProcedureStep, ...changes: readonly MembershipRisk['change'][]): boolean =>
  step.kind === 'membership' && changes.includes(step.risk.change);

const text = (value: Json | undefined): string | undefined => (typeof value === 'string' ? value : undefined);

const isEtcdUnit = (unit: Json | undefined): boolean => /^etcd(?:\.service)?$/.test(String(unit));

function isDataDirectory(path: Json | undefined): boolean {
  const known = textIfKnown(path);
  if (known !== undefined) return touchesDataDirectory(known);
  return expressionsIn(String(path)).some(expression => /data_dir|spool/.test(expression));
}

function actionsOf(at: TaskOccurrence, nodes: Nodes, overlays: OverlayReader): readonly Action[] {
  const { params, task } = at;
  const here = (): Node => nodes.named(hostOf(at), at);
  const member = (nameOrUrl: Json | undefined): Node | undefined =>
    typeof nameOrUrl === 'string' ? nodes.named(nameOrUrl, at) : undefined;
  const named = (): Node => nodes.member({ name: text(params.name), peerUrl: text(params.peer_url) }, at);
  switch (task.module.name) {
    case 'cmsh_overlay':
      return overlays.actionsOf(at);
    case 'wait_for_learner':
      return [{ kind: 'await-learner', node: named() }];
    case 'wait_for_member':
      return [{ kind: 'await-member', node: named() }];
    case 'etcd_health':
      return [{ kind: 'await-health' }];
    case 'etcd_snapshot':
      return [{ kind: 'snapshot', node: params.without_quorum === false ? member(params.member) : undefined }];
    case 'etcd_move_leader':
      return [{ kind: 'move-leader', node: member(params.to) }];
    case 'wait_for_etcd':
    case 'systemd_check':
      if (!isEtcdUnit(params.unit ?? 'etcd') || textIfKnown(params.state) === undefined) return [];
      return [{ kind: params.state === 'active' ? 'await-active' : 'await-inactive', node: here() }];
    case 'etcd_unit':
      // With `started: false`, the module only writes settings, which does not affect the members.
      if (params.started === false) return [];
      break;
    case 'systemd_service':
      // Neither a timer nor a task without a state starts or stops a member.
      if (params.state === undefined || String(params.name).endsWith('.timer')) return [];
      break;
    case 'directory':
      return params.state === 'empty' && isDataDirectory(params.path) ? [{ kind: 'wipe', node: here() }] : [];
    case 'rsync_dir':
      if (isDataDirectory(params.dest)) return [{ kind: 'restore', node: here(), path: String(params.src) }];
      if (isDataDirectory(params.src) || params.marker === 'write')
        return [{ kind: 'copy', node: here(), path: String(params.dest) }];
      return params.marker === 'none' ? [] : [{ kind: 'unknown', mayAffectEtcd: false }];
  }
  if (startsEtcd(at)) return [{ kind: 'start', node: here() }];
  if (takesSnapshot(at)) return [{ kind: 'snapshot', node: savesSnapshot(at) && task.delegateTo ? here() : undefined }];
  if (checksMembers(at)) return [{ kind: 'look' }];
  const declared = at.risks.flatMap(risk => actionsOfRisk(risk, at, nodes));
  return declared.length > 0 ? declared : unknownEffects(at);
}

function startsEtcd({ task, params, commands }: TaskOccurrence): boolean {
  const isService = ['systemd_service', 'systemd', 'service'].includes(task.module.name);
  if (isService) return isEtcdUnit(params.name) && params.state === 'started';
  const [words = [], second] = commands;
  return !second && programOf(words) === 'systemctl' && hasWords(words, 'start') && words.some(isEtcdUnit);
}

function actionsOfRisk(risk: Risk, at: TaskOccurrence, nodes: Nodes): readonly Action[] {
  if (risk.kind === 'membership') return [{ kind: 'membership', node: nodes.member(risk.member, at), risk }];
  if (risk.kind !== 'service') return [];
  const { effect, hosts, anyHost } = risk;
  // A script may restart the service that it stopped, and so does `reboot`, so only plain commands have a known effect.
  const isPlain =
    at.commands.length === 0 || (at.commands.length === 1 && at.commands.flat().some(word => /etcd/.test(word)));
  if (anyHost || effect === 'restore' || !isPlain) return [{ kind: 'unknown', mayAffectEtcd: true }];
  // An empty host name stands for the host on which the task runs.
  return (hosts.length > 0 ? hosts : ['']).map(host => ({ kind: effect, node: nodes.named(host || hostOf(at), at) }));
}

/** Matches the modules that make changes but affect neither which members run nor their data. */
const HARMLESS =
  /^(?:copy|template|file|fetch|lineinfile|api_server|etcdctl_environment|etcd_(?:compact|defragment|disarm|certificate|data_protection))$/;

function unknownEffects({ task, params }: TaskOccurrence): readonly Action[] {
  const { name, kind } = task.module;
  if (name === 'pause') return params.prompt === undefined ? [] : [{ kind: 'unknown', mayAffectEtcd: false }];
  if (kind === 'observe' || kind === 'control' || HARMLESS.test(name)) return [];
  return [{ kind: 'unknown', mayAffectEtcd: /etcd|cmsh|script|reboot/i.test(`${name} ${JSON.stringify(params)}`) }];
}
