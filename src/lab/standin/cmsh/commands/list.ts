import { addressesOf } from '../../../site/traits.ts';
import { effectiveRoles } from '../../cmdaemon/effective-roles.ts';
import type { CmObject, Role } from '../../state.ts';
import { levelOf } from '../location.ts';
import { findProperty, isNameKey, KINDS, type Kind, valueLines } from '../properties.ts';
import { type CommandOutput, failure, notFound, type Session, success } from '../session.ts';
import { type Column, cutCell, delimitedList, listTable } from '../tables.ts';
import { type CommandDescription, takeOptions, texts } from './command.ts';

const NAME_WIDTH = 26;
const DEFAULT_WIDTH = 20;

export const listCommands: readonly CommandDescription[] = [
  {
    names: ['list', 'ls'],
    usage: 'list [-f property[:width],...] [-d delimiter | -d {}] [-p]',
    summary: 'All objects; -p in roles: those in effect, and where from',
    levels: ['mode', 'roles', 'object', 'role'],
    run: (session, words) => {
      const { options, illegal } = takeOptions(texts(words), ['-p'], ['-f', '-d', '--format', '--delimiter']);
      if (illegal !== undefined) return failure(`Illegal option: ${illegal}`);
      if (options.has('-p')) return listEffective(session);
      const objects = listed(session);
      if ('failed' in objects) return objects;
      const columns = chooseColumns(objects.kind, options.get('-f') ?? options.get('--format'));
      if (typeof columns === 'string') return failure(columns);
      const rows = objects.objects.map(object => columns.map(({ key }) => cell(session, objects.kind, object, key)));
      const delimiter = options.get('-d') ?? options.get('--delimiter');
      if (delimiter !== undefined) {
        const cut = (row: readonly string[]): string[] =>
          row.map((text, at) => cutCell(text, columns[at]?.width || DEFAULT_WIDTH));
        return success(
          delimitedList(columns, session.state.site.includes('list-cuts-cells') ? rows.map(cut) : rows, delimiter),
        );
      }
      const { cellWidth, noHeaders } = session.state.faults;
      return success(listTable(columns, rows, { headers: !noHeaders, cellWidth }));
    },
  },
  {
    names: ['list', 'ls'],
    usage: 'list',
    summary: 'The interfaces of the device',
    levels: ['interfaces'],
    run: ({ state, location }) => {
      const ip = state.objects.device.find(({ name }) => name === location.object)?.values.ip;
      const rows = addressesOf(state.site, String(ip)).map((address, index) =>
        index === 0
          ? ['physical', 'BOOTIF [prov]', address, 'internalnet', 'always']
          : ['physical', 'ib0', address, 'ibnet', 'always'],
      );
      const columns = ['Type', 'Network device name', 'IP', 'Network', 'Start if'].map(header => ({
        header,
        width: 0,
      }));
      return success(listTable(columns, rows, { headers: !state.faults.noHeaders, cellWidth: state.faults.cellWidth }));
    },
  },
];

function listed(session: Session): { kind: Kind; objects: readonly (CmObject | Role)[] } | CommandOutput {
  const { mode, object: name } = session.location;
  if (mode === undefined) return failure('No mode selected');
  const level = levelOf(session.location);
  if (level === 'mode' || level === 'object' || name === undefined)
    return { kind: mode, objects: session.drafts.list(session.state, mode) };
  const object = session.drafts.find(session.state, mode, name);
  return object === undefined ? notFound(mode, name) : { kind: 'role', objects: object.roles };
}

/** Returns the requested columns, or the kind's default ones. Returns an error string for an unknown property. */
function chooseColumns(kind: Kind, format: string | undefined): (Column & { key: string })[] | string {
  const { nameLabel, columns } = KINDS[kind];
  const wanted: readonly (readonly [string, number])[] =
    format === undefined
      ? [[nameLabel.toLowerCase(), NAME_WIDTH], ...columns]
      : format.split(',').map(part => {
          const [key = '', width = '0'] = part.split(':');
          return [key.toLowerCase(), Number(width) || 0] as const;
        });
  const chosen: (Column & { key: string })[] = [];
  for (const [key, width] of wanted) {
    const label = isNameKey(kind, key) ? `${nameLabel} (key)` : findProperty(kind, key)?.label;
    if (label === undefined) return `No such property: ${key}`;
    chosen.push({ key, header: label, width });
  }
  return chosen;
}

function cell(session: Session, kind: Kind, object: CmObject | Role, key: string): string {
  if (isNameKey(kind, key)) return object.name;
  if (kind === 'device' && key === 'status') return formatStatus(object);
  const property = findProperty(kind, key);
  return property === undefined ? '' : valueLines(object, property, session.state.faults.collapsedRanges).join(',');
}

/** Formats a device's status: `[   UP   ]`, `[  DOWN  ]` or `[ INSTALLING ]`. */
export function formatStatus(device: CmObject | Role): string {
  const status = device.values.closed === true ? 'CLOSED' : String(device.values.status ?? '');
  const left = Math.floor((8 - status.length) / 2);
  return `[${status.padStart(status.length + Math.max(left, 1)).padEnd(Math.max(8, status.length + 2))}]`;
}

function listEffective(session: Session): CommandOutput {
  const { mode, object: name } = session.location;
  const device = mode === 'device' && name !== undefined ? session.drafts.find(session.state, mode, name) : undefined;
  if (device === undefined) return failure('Illegal option: p');
  const rows = effectiveRoles(session.state, device).map(({ role, from, name: source, priority }) => [
    `[${from === 'node' ? '' : `${from}:${source}:`}${priority}] ${role.name}`,
  ]);
  const { noHeaders } = session.state.faults;
  return success(listTable([{ header: 'Name (key)', width: 0 }], rows, { headers: !noHeaders, cellWidth: 0 }));
}
