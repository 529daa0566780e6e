import type { Change } from '../../core/events/change.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { listed, type Overlay, type OverlayRole, sameMembers, sameName, yesNo } from './overlay.ts';
import { command, isValue } from './script.ts';

/** An overlay before and after a change. `clonedFrom` is set if the overlay must be created. */
export interface OverlayStep {
  readonly name: string;
  readonly before: Overlay | undefined;
  readonly after: Overlay | undefined;
  readonly clonedFrom?: string;
}

export function differences({ name, before, after, clonedFrom }: OverlayStep): readonly Change[] {
  if (after === undefined) return before === undefined ? [] : [{ what: name, before: 'exists', after: 'removed' }];
  const made =
    before === undefined ? [{ what: name, before: 'absent', after: `a clone of ${clonedFrom ?? 'nothing'}` }] : [];
  return [
    ...made,
    ...difference(`${name}: priority`, before && String(before.priority), String(after.priority)),
    ...difference(`${name}: all head nodes`, yesNo(before?.allHeadNodes ?? false), yesNo(after.allHeadNodes)),
    ...difference(`${name}: nodes`, listed(before?.nodes), listed(after.nodes)),
    ...difference(`${name}: categories`, listed(before?.categories), listed(after.categories)),
    ...after.roles.flatMap(role => roleDifference(name, before, role)),
  ];
}

function roleDifference(overlay: string, before: Overlay | undefined, role: OverlayRole): Change[] {
  const was = findRole(before, role.name);
  const what = `${overlay}: ${role.name}`;
  const given = before !== undefined && was === undefined ? [{ what, before: 'not assigned', after: 'assigned' }] : [];
  return [...given, ...difference(`${what} options`, listed(was?.options), listed(role.options))];
}

function difference(what: string, before: string | undefined, after: string): Change[] {
  if (before === after) return [];
  return [withoutUndefined({ what, after, before })];
}

/** Formats an overlay as lines for a diff. Returns an empty string if it does not exist. */
export function overlayText(overlay: Overlay | undefined): string {
  if (!overlay) return '';
  const lines = [
    `priority: ${overlay.priority}`,
    `all head nodes: ${yesNo(overlay.allHeadNodes)}`,
    ...overlay.categories.toSorted().map(category => `category: ${category}`),
    ...overlay.nodes.toSorted().map(node => `node: ${node}`),
    ...overlay.roles.flatMap(({ name, options }) => [`role: ${name}`, ...options.map(option => `  option: ${option}`)]),
  ];
  return lines.map(line => `${line}\n`).join('');
}

/**
 * Returns the cmsh commands that apply all steps in one commit, as in sections 6.3 and 6.5 of the vendor's article. A
 * commit takes effect as a whole, so a node that moves between overlays is restarted only once. `cloned` holds the
 * source overlays, whose roles a clone inherits. Empty if there is nothing to do.
 */
export function changeCommands(steps: readonly OverlayStep[], cloned: ReadonlyMap<string, Overlay>): readonly string[] {
  const commands = steps.flatMap(step => stepCommands(step, cloned));
  return commands.length === 0 ? [] : ['configurationoverlay', ...commands, 'commit'];
}

function stepCommands(step: OverlayStep, cloned: ReadonlyMap<string, Overlay>): readonly string[] {
  const { name, before, after, clonedFrom } = step;
  if (after === undefined) return before === undefined ? [] : [command(['remove', name])];
  if (before !== undefined) {
    const changes = [...propertyCommands(before, after), ...roleCommands(before, after)];
    return changes.length === 0 ? [] : [command(['use', name]), ...changes, '..'];
  }
  const source = clonedFrom === undefined ? undefined : cloned.get(clonedFrom);
  if (clonedFrom === undefined || source === undefined) return [];
  // Always clear the clone's nodes and categories, so that it applies only to those requested.
  return [
    command(['clone', clonedFrom, name]),
    command(['set', 'priority', String(after.priority)]),
    command(['set', 'allheadnodes', yesNo(after.allHeadNodes)]),
    'set nodes',
    'set categories',
    ...listCommands('nodes', [], after.nodes),
    ...listCommands('categories', [], after.categories),
    ...roleCommands(source, after),
    '..',
  ];
}

function propertyCommands(before: Overlay, after: Overlay): string[] {
  return [
    ...(before.priority === after.priority ? [] : [command(['set', 'priority', String(after.priority)])]),
    ...(before.allHeadNodes === after.allHeadNodes
      ? []
      : [command(['set', 'allheadnodes', yesNo(after.allHeadNodes)])]),
    ...listCommands('nodes', before.nodes, after.nodes),
    ...listCommands('categories', before.categories, after.categories),
  ];
}

function listCommands(property: string, before: readonly string[], after: readonly string[]): string[] {
  return [
    ...before.filter(item => !after.includes(item)).map(item => command(['removefrom', property, item])),
    ...after.filter(item => !before.includes(item)).map(item => command(['append', property, item])),
  ];
}

function roleCommands(before: Overlay, after: Overlay): string[] {
  const changed = after.roles.filter(role => {
    const was = findRole(before, role.name);
    return was === undefined || !sameMembers(was.options, role.options);
  });
  if (changed.length === 0) return [];
  const commands = changed.flatMap(role => {
    const was = findRole(before, role.name);
    return [
      command([was === undefined ? 'assign' : 'use', role.name.toLowerCase()]),
      ...optionCommands(was?.options ?? [], role.options),
      '..',
    ];
  });
  return ['roles', ...commands, '..'];
}

/** No source shows `removefrom` on options, so it is used only if one that stays cannot be typed again. */
function optionCommands(before: readonly string[], after: readonly string[]): string[] {
  const removed = before.filter(option => !after.includes(option));
  const added = after.filter(option => !before.includes(option));
  if (removed.length > 0 && after.every(isValue))
    return [after.length === 0 ? 'clear options' : command(['set', 'options'], after)];
  return [
    ...removed.map(option => command(['removefrom', 'options'], [option])),
    ...added.map(option => command(['append', 'options'], [option])),
  ];
}

function findRole(overlay: Overlay | undefined, name: string): OverlayRole | undefined {
  return overlay?.roles.find(role => sameName(role.name, name));
}
