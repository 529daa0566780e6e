import { parseJson } from '../../core/value.ts';
import { cleanLines, isRule } from './output.ts';
import { command } from './script.ts';

/** A head node or a node. */
export interface Device {
  readonly name: string;
  /** The IP address, or '' if BCM has none for the device. */
  readonly ip: string;
  /** The node's category, or '' for a head node. */
  readonly category: string;
  readonly kind: 'head' | 'node';
  /** Set for a lite or unmanaged node, which BCM does not provision, and which may have no roles. */
  readonly isUnmanaged?: true;
}

/** A cmsh query: its commands, and a parser that returns undefined for output that it does not recognize. */
export interface CmshQuery<T> {
  readonly commands: readonly string[];
  parse(stdout: string): T | undefined;
}

const COLUMNS = 'hostname,ip,category,type';
const DELIMITER = '@';

/** The width of a column for which `-f` names none. A longer cell may be cut, and then ends in `+`. */
const DEFAULT_WIDTH = 20;

/**
 * Queries that list all hosts, the most reliable first: JSON, delimited cells, and the human-readable table. Try the
 * next one if cmsh rejects a query or its output can't be parsed (an older cmsh, or a truncated cell).
 */
export const hostQueries: readonly CmshQuery<readonly Device[]>[] = [
  { commands: ['device', `list -d {} -f ${COLUMNS}`], parse: text => devicesFrom(jsonRows(text)) },
  { commands: ['device', `list -d ${DELIMITER} -f ${COLUMNS}`], parse: text => devicesFrom(delimitedRows(text)) },
  {
    commands: ['device', 'list -f hostname:64,ip:40,category:64,type:32'],
    parse: text => devicesFrom(tableRows(text)),
  },
];

/** The same queries for the head nodes and the nodes that BCM manages, which are those that can run etcd. */
export const deviceQueries: readonly CmshQuery<readonly Device[]>[] = hostQueries.map(({ commands, parse }) => ({
  commands,
  parse: text => parse(text)?.filter(({ isUnmanaged }) => !isUnmanaged),
}));

/** Rows of cells in the order of COLUMNS, or undefined if the output can't be parsed. */
type Rows = readonly (readonly string[])[] | undefined;

function jsonRows(text: string): Rows {
  const json = cleanLines(text).join('\n');
  const parsed = parseJson(json.slice(json.indexOf('['), json.lastIndexOf(']') + 1));
  return Array.isArray(parsed) ? parsed.map(cellsOf) : undefined;
}

/** Extracts the cells of a JSON row. Its keys are labels such as `Hostname (key)`, so they are matched by prefix. */
function cellsOf(row: unknown): string[] {
  const entries = typeof row === 'object' && row !== null ? Object.entries(row) : [];
  return COLUMNS.split(',').map(column => {
    const entry = entries.find(([label]) => label.toLowerCase().startsWith(column));
    return entry === undefined || entry[1] === null ? '' : String(entry[1]);
  });
}

function delimitedRows(text: string): Rows {
  const rows = cleanLines(text).filter(line => !isRule(line));
  return rows.map(line => line.split(DELIMITER).map(cell => cell.trim()));
}

function tableRows(text: string): Rows {
  const rows = cleanLines(text).filter(line => !isRule(line) && !/^hostname\b/i.test(line));
  const cells = rows.map(line => line.trim().split(/\s+/));
  if (cells.flat().some(cell => cell.endsWith('+'))) return undefined;
  // Only the category may be empty or contain spaces, so the cells can be identified by position and format.
  return cells.map(([name = '', ...rest]) => {
    const ip = rest.find(isAddress) ?? '';
    const type = rest.at(-1) ?? '';
    return [
      name,
      ip,
      rest
        .slice(0, -1)
        .filter(cell => cell !== ip)
        .join(' '),
      type,
    ];
  });
}

function devicesFrom(rows: Rows): readonly Device[] | undefined {
  const devices: Device[] = [];
  for (const [name = '', ip = '', category = '', type = ''] of rows ?? []) {
    // Skip devices that are not nodes, such as switches and power distribution units.
    if (!/node|head/i.test(type)) continue;
    if (!/^[A-Za-z0-9_.-]+$/.test(name) || (ip !== '' && !isAddress(ip))) return undefined;
    if (category.length >= DEFAULT_WIDTH && category.endsWith('+')) return undefined;
    const device: Device = { name, ip, category, kind: /head|master/i.test(type) ? 'head' : 'node' };
    devices.push(/lite|unmanaged/i.test(type) ? { ...device, isUnmanaged: true } : device);
  }
  return devices.length > 0 ? devices : undefined;
}

const isAddress = (text: string): boolean => process.getBuiltinModule('node:net').isIP(text) !== 0;

/** The settings that decide how a node boots. A mode is '' if it is inherited from the category. */
export interface Provisioning {
  /**
   * The status that cmsh reports, such as `UP`, `DOWN`, `INSTALLING`, `INSTALLER_CALLINGINIT` or `CLOSED`; '' if it
   * can't be read.
   */
  readonly status: string;
  readonly installMode: string;
  /** The install mode of the node's category, if it applies and cmsh reports it. */
  readonly inheritedInstallMode: string;
  /** The install mode for the next boot only. */
  readonly nextInstallMode: string;
  /** If true, a FULL install waits for a confirmation. */
  readonly dataNode: boolean;
}

export interface DeviceState {
  readonly status: string;
  /** What follows the status, such as `(health check failed)`. */
  readonly remark: string;
}

function statesIn(stdout: string): ReadonlyMap<string, DeviceState> | undefined {
  const rows = cleanLines(stdout).flatMap((line): [string, DeviceState][] => {
    const [, name, status, remark = ''] = /^\s*([A-Za-z0-9_.-]+?)\s[\s.]*\[\s*([A-Z_]+)[\s\]]*(.*)/.exec(line) ?? [];
    return name !== undefined && status !== undefined ? [[name, { status, remark }]] : [];
  });
  return rows.length === 0 ? undefined : new Map(rows);
}

export function stateQuery(node: string): CmshQuery<DeviceState> {
  return { commands: ['device', command(['use', node]), 'status'], parse: stdout => statesIn(stdout)?.get(node) };
}

/** The cmsh query for the state of every device, keyed by device name. */
export const deviceStatusesQuery: CmshQuery<ReadonlyMap<string, DeviceState>> = {
  commands: ['device', 'status'],
  parse: statesIn,
};

export interface NodeInterface {
  readonly ip: string;
  /** BCM's name for the network, such as `internalnet`. */
  readonly network: string;
}

/**
 * Builds a single cmsh query for the interfaces of `nodes` that have an address. An output row looks like `physical ib0
 * [prov] 10.142.0.1 ibnet always`.
 */
export function interfacesQuery(nodes: readonly string[]): CmshQuery<ReadonlyMap<string, readonly NodeInterface[]>> {
  const ofOne = (node: string): string[] => [command(['use', node]), 'get hostname', 'interfaces', 'list', '..', '..'];
  return {
    commands: ['device', ...nodes.flatMap(ofOne)],
    parse: stdout => {
      const found = new Map<string, NodeInterface[]>();
      let current: NodeInterface[] = [];
      for (const line of cleanLines(stdout)) {
        if (line === nodes[found.size]) {
          current = [];
          found.set(line, current);
        }
        const cells = line.trim().split(/\s+/);
        const at = cells.findIndex(isAddress);
        const [ip, network] = at < 0 ? [] : cells.slice(at);
        if (ip !== undefined && network !== undefined) current.push({ ip, network });
      }
      return found.size === nodes.length ? found : undefined;
    },
  };
}

/** A role of a node, and the object that assigns it. */
export interface EffectiveRole {
  readonly role: string;
  /** The kind of source as cmsh names it, such as `overlay`, `category` or `node`; '' if it is not reported. */
  readonly from: string;
  /** The name of the overlay, category or node that assigns the role. */
  readonly source: string;
  readonly priority: number | undefined;
}

/** Builds a single cmsh query for the effective roles of each of `nodes`. */
export function effectiveRolesQuery(
  nodes: readonly string[],
): CmshQuery<ReadonlyMap<string, readonly EffectiveRole[]>> {
  const ofOne = (node: string): string[] => [command(['use', node]), 'get hostname', 'roles', 'list -p', '..', '..'];
  return {
    commands: ['device', ...nodes.flatMap(ofOne)],
    parse: stdout => parseEffectiveRoles(nodes, stdout),
  };
}

/**
 * Parses output in which each node's name is followed by its roles, such as `[overlay:kube-default-etcd:500]
 * Etcd::Host`. For a role assigned directly to the node, the brackets contain only the priority.
 */
function parseEffectiveRoles(
  nodes: readonly string[],
  stdout: string,
): ReadonlyMap<string, readonly EffectiveRole[]> | undefined {
  const found = new Map<string, EffectiveRole[]>();
  let next = 0;
  let current: EffectiveRole[] | undefined;
  for (const line of cleanLines(stdout)) {
    if (line === nodes[next]) {
      current = [];
      found.set(line, current);
      next += 1;
      continue;
    }
    const row = /^\s*\[(?:([a-z]+):)?(.*?)(?::(-?\d+))?\]\s+(\S+)$/i.exec(line);
    if (row === null) continue;
    const [, from = '', source = '', priority, role = ''] = row;
    if (current === undefined || role.endsWith('+')) return undefined;
    if (from === '' && /^-?\d+$/.test(source))
      current.push({ role, from: 'node', source: nodes[next - 1] ?? '', priority: Number(source) });
    else
      current.push({
        role,
        from: from.toLowerCase(),
        source,
        priority: priority === undefined ? undefined : Number(priority),
      });
  }
  return next === nodes.length ? found : undefined;
}

/** Returns the node's highest-priority role with this name, ignoring case. */
export function winningRole(roles: readonly EffectiveRole[], name: string): EffectiveRole | undefined {
  const named = roles.filter(({ role }) => role.toLowerCase() === name.toLowerCase());
  return named.toSorted((a, b) => (b.priority ?? 0) - (a.priority ?? 0))[0];
}
