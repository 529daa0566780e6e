// The commands of etcdctl that list and change the members.
import { type Exit, failed, lines } from '../../commands/program.ts';
import type { Call, Command } from './call.ts';
import { asRows, BAD_ARGUMENTS, type Header, print, type Row, withId } from './output.ts';

interface Member {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: true;
}

export interface MemberResponse {
  readonly header: Header;
  /** The member that was added. */
  readonly member?: Member;
  readonly members: readonly Member[];
}

const TITLES = ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'];

function rowOf({ ID, name = '', peerURLs, clientURLs = [], isLearner }: Member): Row {
  return [ID, name === '' ? 'unstarted' : 'started', name, peerURLs.join(), clientURLs.join(), isLearner === true];
}

function printMembers(call: Call, exit: Exit, text: (response: MemberResponse) => string): Exit {
  return print(call, exit, {
    text,
    json: response => ({ ...response, header: { ...response.header, revision: undefined } }),
  });
}

const confirmation = (id: string, what: string, { cluster_id }: Header): string =>
  `Member ${id.padStart(16)} ${what} cluster ${cluster_id.padStart(16)}\n`;

/** The variables with which the new member is to be started. */
function settingsOf(name: string, added: Member | undefined, members: readonly Member[]): string {
  const peers = members.flatMap(one =>
    one.peerURLs.map(url => `${one.ID === added?.ID ? name : (one.name ?? '')}=${url}`),
  );
  return lines([
    '',
    `ETCD_NAME=${JSON.stringify(name)}`,
    `ETCD_INITIAL_CLUSTER="${peers.join()}"`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS="${added?.peerURLs.join()}"`,
    'ETCD_INITIAL_CLUSTER_STATE="existing"',
  ]);
}

const NO_PEER_URLS = failed(BAD_ARGUMENTS, 'Error: member peer urls not provided');

function change(verb: string, what: string): Command {
  const badId = (reason: string): string => `bad member ID arg (strconv.ParseUint: ${reason}), expecting ID in Hex`;
  return {
    operands: [1],
    options: verb === 'update' ? 'peer-urls' : '',
    run: (call, [given = '']) =>
      withId(given, badId, async id => {
        if (verb === 'update' && !call.flags.get('peer-urls')) return NO_PEER_URLS;
        return printMembers(call, await call.request(['member', verb, id]), ({ header }) =>
          confirmation(id, what, header),
        );
      }),
  };
}

export const memberCommands: Readonly<Record<string, Command>> = {
  'member list': {
    hasTable: true,
    run: async call =>
      printMembers(call, await call.request(['member', 'list']), ({ members }) =>
        asRows(call, TITLES, members.map(rowOf)),
      ),
  },
  'member add': {
    operands: [1],
    options: 'peer-urls learner',
    async run(call, [name = '']) {
      if (!call.flags.get('peer-urls')) return NO_PEER_URLS;
      const what = call.flags.has('learner') && call.isAtLeast('3.6') ? 'added as learner to' : 'added to';
      const text = ({ header, member, members }: MemberResponse): string =>
        confirmation(member?.ID ?? '', what, header) + settingsOf(name, member, members);
      return printMembers(call, await call.request(['member', 'add', name]), text);
    },
  },
  'member promote': change('promote', 'promoted in'),
  'member remove': change('remove', 'removed from'),
  'member update': change('update', 'updated in'),
};
