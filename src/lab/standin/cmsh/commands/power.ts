// The cmsh commands that act on nodes rather than on objects: rebooting and provisioning them, and resetting a service.

import { excludeListOf } from '../../cmdaemon/exclude-lists.ts';
import { bootOf } from '../../cmdaemon/provisioning.ts';
import type { BootRecord } from '../../state.ts';
import { type CommandOutput, failure, notFound, type Session, success } from '../session.ts';
import { listTable } from '../tables.ts';
import { type CommandDescription, takeOptions, texts } from './command.ts';
import { SELECTING_OPTIONS, selectedNames } from './selection.ts';

export const powerCommands: readonly CommandDescription[] = [
  {
    names: ['reboot'],
    usage: 'reboot [-w] [-n nodes | -c category | node ...]',
    summary: 'Reboot nodes',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: async (session, words) => {
      const nodes = nodesOf(
        session,
        texts(words).filter(word => word !== '-w' && word !== '--wait'),
      );
      if ('failed' in nodes) return nodes;
      await wantBoots(session, nodes.names, 'reboot');
      return success(`Reboot in progress for: ${nodes.names.join(',')}`);
    },
  },
  {
    names: ['power'],
    usage: 'power [-f] [-n nodes] reset|on [node ...]',
    summary: 'Reset nodes, or switch them on; on a practice cluster, only the lab can switch them on',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: async (session, words) => {
      const given = texts(words).filter(word => word !== '-f' && word !== '--force');
      const isForced = given.length < words.length;
      const wanted = given.find(word => word === 'reset' || word === 'on');
      if (wanted === undefined) return failure('Usage: power [-n nodes] reset|on');
      const nodes = nodesOf(session, given.toSpliced(given.indexOf(wanted), 1));
      if ('failed' in nodes) return nodes;
      const { canSwitchOn, site, objects } = session.state;
      const hasControl = !site.includes('no-power-control') && (wanted === 'reset' || canSwitchOn);
      const isClosed = (name: string) => objects.device.some(one => one.name === name && one.values.closed === true);
      const obeying = nodes.names.filter(name => hasControl && (isForced || !isClosed(name)));
      await wantBoots(session, obeying, wanted);
      const done = wanted === 'on' ? '    ON    ' : '  RESET   ';
      const lineOf = (name: string) =>
        `custom ${'.'.repeat(17)} [${obeying.includes(name) ? done : '  FAILED  '}] ${name}`;
      return success(nodes.names.map(lineOf).join('\n'));
    },
  },
  {
    names: ['close'],
    usage: 'close [-n nodes | node ...]',
    summary: 'Stop watching nodes',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: (session, words) => setClosed(session, texts(words), true),
  },
  {
    names: ['open'],
    usage: 'open [-n nodes | node ...]',
    summary: 'Watch closed nodes again',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: (session, words) => setClosed(session, texts(words), false),
  },
  {
    names: ['reset'],
    usage: 'reset etcd',
    summary: 'Clear the count of failed starts, and start the service at once',
    levels: ['services'],
    run: async ({ store, location: { object: node = '' } }, words) => {
      if (texts(words).join(' ') !== 'etcd') return failure('Usage: reset etcd');
      await store.update(state => {
        state.resets = [...(state.resets ?? []), node];
        return true;
      });
      return success();
    },
  },
  {
    names: ['imageupdate'],
    usage: 'imageupdate [-w] [-n nodes | node ...]',
    summary: 'Synchronize running nodes with their image; without -w, change nothing',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: async (session, words) => {
      const rest = texts(words).filter(word => word !== '-w' && word !== '--write');
      const nodes = nodesOf(session, rest);
      if ('failed' in nodes) return nodes;
      if (rest.length === words.length) return success('Performing dry run (pass -w to perform real update)...');
      await wantBoots(session, nodes.names, 'imageupdate');
      return success(nodes.names.map(name => `Provisioning started on node ${name}`).join('\n'));
    },
  },
  {
    names: ['excludelist'],
    usage: 'excludelist get sync|update /',
    summary: "A node's exclude list, with the entries of its roles",
    levels: ['object'],
    modes: ['device'],
    run: ({ state, location }, words) => {
      const [verb, mode, path] = texts(words);
      const device = state.objects.device.find(({ name }) => name === location.object);
      if (!device || verb !== 'get' || (mode !== 'sync' && mode !== 'update') || path !== '/')
        return failure('Usage: excludelist get sync|update /');
      return success(excludeListOf(state, device, mode).join('\n'));
    },
  },
  {
    names: ['installerinteractions'],
    usage: 'installerinteractions [-n nodes] [-w|--write --confirm|--deny]',
    summary: 'Show installers that wait, or write an answer for those that wait now',
    levels: ['mode', 'object'],
    modes: ['device'],
    run: async (session, words) => {
      const given = texts(words);
      let verdict: 'confirmed' | 'denied' | undefined;
      if (given.includes('--confirm')) verdict = 'confirmed';
      else if (given.includes('--deny')) verdict = 'denied';
      const rest = given.filter(word => !/^(-w|--write|--confirm|--deny)$/.test(word));
      const everywhere = rest.length === 0 && session.location.object === undefined;
      const all = session.state.objects.device.map(device => device.name);
      const nodes = everywhere ? { names: all } : nodesOf(session, rest);
      if ('failed' in nodes) return nodes;
      if (verdict !== undefined) {
        await changeBoots(session, await waitingAmong(session, nodes.names), boot => {
          boot.installer = verdict;
        });
      }
      return success(await interactionsOf(session, nodes.names));
    },
  },
];

/** Returns the nodes that are selected or named, or else the session's current node. Head nodes are not accepted. */
function nodesOf(session: Session, words: readonly string[]): { names: readonly string[] } | CommandOutput {
  const { options, rest, illegal } = takeOptions(words, [], SELECTING_OPTIONS);
  if (illegal !== undefined) return failure(`Illegal option: ${illegal}`);
  const here = session.location.object;
  const names = words.length > 0 || here === undefined ? selectedNames(session, options, rest) : [here];
  if (names.length === 0) return failure('No nodes were given');
  const devices = session.state.objects.device.filter(device => device.values.type !== 'HeadNode');
  const missing = names.find(name => !devices.some(device => device.name === name));
  return missing === undefined ? { names } : notFound('device', missing);
}

async function setClosed(session: Session, words: readonly string[], closed: boolean): Promise<CommandOutput> {
  const nodes = nodesOf(session, words);
  if ('failed' in nodes) return nodes;
  await session.store.update(({ objects }) => {
    for (const device of objects.device) if (nodes.names.includes(device.name)) device.values.closed = closed;
    return true;
  });
  return success();
}

const INTERACTION_COLUMNS = ['Hostname', 'Category', 'Type', 'Timestamp', 'Action', 'Status'];

/** A row stays after its question was answered. The sources do not show what the column Action holds. */
async function interactionsOf(session: Session, names: readonly string[]): Promise<string> {
  const { boots, objects } = await session.store.load();
  const rows = objects.device.flatMap(({ name, values }) => {
    const answer = names.includes(name) && boots[name]?.installer;
    const status = answer === 'waiting' ? 'pending' : answer;
    return status ? [[name, String(values.category), 'full install', '', '', status]] : [];
  });
  if (rows.length === 0) return 'No installer interactions found';
  const columns = INTERACTION_COLUMNS.map(header => ({ header, width: 0 }));
  return listTable(columns, rows, { headers: true, cellWidth: 0 });
}

async function waitingAmong(session: Session, names: readonly string[]): Promise<string[]> {
  const { boots } = await session.store.load();
  return names.filter(name => boots[name]?.installer === 'waiting');
}

function wantBoots(session: Session, names: readonly string[], wanted: BootRecord['wanted']): Promise<void> {
  return changeBoots(session, names, boot => {
    boot.wanted = wanted;
  });
}

async function changeBoots(session: Session, names: readonly string[], change: (boot: BootRecord) => void) {
  await session.store.update(state => {
    for (const name of names) change(bootOf(state, name));
    return names.length > 0;
  });
}
