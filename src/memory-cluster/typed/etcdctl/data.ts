// The commands of etcdctl for keys, leases, alarms and roles.
import { type Exit, failed, lines } from '../../commands/program.ts';
import { successWith } from '../terminal.ts';
import type { Call, Command } from './call.ts';
import { asEtcdctlError, BAD_ARGUMENTS, type Header, print, withId } from './output.ts';

interface Range {
  readonly kvs?: readonly { readonly key: string; readonly value?: string }[];
}

interface Deletion {
  readonly deleted?: number;
}

interface Transaction {
  readonly header: Header;
  readonly succeeded?: true;
  readonly responses?: readonly { readonly Response: Readonly<Record<string, Range & Deletion>> }[];
}

interface Alarms {
  readonly header: Header;
  readonly alarms?: readonly { readonly memberID: string }[];
}

interface Lease {
  readonly header: Header;
  readonly ID: string;
  readonly TTL: number;
}

interface LeaseTime {
  readonly header: Header;
  readonly ttl: number;
  readonly 'granted-ttl'?: number;
}

/** Builds a command that is one request, and whose JSON is the model's. */
function plain<Response>(
  form: Omit<Command, 'run'>,
  text: (response: Response, operands: readonly string[], call: Call) => string,
): Command {
  return {
    ...form,
    run: async (call, operands) =>
      print<Response>(call, await call.request(call.words), { text: response => text(response, operands, call) }),
  };
}

function rangeText({ kvs = [] }: Range, hasKeys = true): string {
  const decoded = (base64: string): string => Buffer.from(base64, 'base64').toString();
  return lines(kvs.flatMap(({ key, value = '' }) => (hasKeys ? [key, value] : [value]).map(decoded)));
}

const get: Command = {
  operands: [1],
  options: 'rev prefix from-key limit consistency keys-only print-value-only',
  async run(call) {
    const hasKeys = !call.flags.has('print-value-only');
    if (!hasKeys && call.format !== 'simple')
      return failed(BAD_ARGUMENTS, 'Error: print-value-only is only for `--write-out=simple`');
    return print<Range>(call, await call.request(call.words), { text: range => rangeText(range, hasKeys) });
  },
};

const compaction: Command = {
  operands: [1],
  options: 'physical',
  async run(call, [revision = '']) {
    if (!/^\d+$/.test(revision))
      return failed(1, `Error: strconv.ParseInt: parsing ${JSON.stringify(revision)}: invalid syntax`);
    const exit = await call.request(['compact', revision]);
    return exit.code === 0 ? successWith(`compacted revision ${revision}\n`) : exit;
  },
};

function transactionText({ succeeded, responses = [] }: Transaction): string {
  const texts = responses.map(({ Response: { ResponseRange: range, ResponseDeleteRange: deletion } }) => {
    if (range) return rangeText(range);
    return deletion ? `${deletion.deleted ?? 0}\n` : 'OK\n';
  });
  return [succeeded ? 'SUCCESS\n' : 'FAILURE\n', ...texts].join('\n');
}

/** Since 3.5, a response such as `ResponsePut` is called `response_put`. */
function transactionJson(transaction: Transaction, call: Call): object {
  const nameOf = (name: string): string =>
    call.isAtLeast('3.5') ? name.replace(/\B[A-Z]/g, '_$&').toLowerCase() : name;
  const header = { revision: transaction.header.revision };
  const responses = transaction.responses?.map(({ Response }) => ({
    Response: Object.fromEntries(Object.entries(Response).map(([name, one]) => [nameOf(name), { header, ...one }])),
  }));
  return { ...transaction, responses };
}

const txn: Command = {
  run: async call =>
    print<Transaction>(call, await call.request(['txn']), {
      text: transactionText,
      json: one => transactionJson(one, call),
    }),
};

/** `headerSince` is the first version whose JSON has a header. */
function alarm(headerSince?: string): Command {
  return {
    run: async call =>
      print<Alarms>(call, await call.request(call.words), {
        text: ({ alarms = [] }) =>
          lines(alarms.map(({ memberID }) => `memberID:${BigInt(`0x${memberID}`)} alarm:NOSPACE `)),
        json: response => (headerSince && call.isAtLeast(headerSince) ? response : { alarms: response.alarms }),
      }),
  };
}

const leaseText = (id: string, what: string): string => `lease ${id.padStart(16, '0')} ${what}\n`;

function ofLease(run: (call: Call, id: string) => Promise<Exit>, options = ''): Command {
  const badId = (reason: string): string => `bad lease ID arg (strconv.ParseInt: ${reason}), expecting ID in Hex`;
  return { operands: [1], options, run: (call, [given = '']) => withId(given, badId, id => run(call, id)) };
}

const keepAlive = ofLease(async (call, ID) => {
  const exit = asEtcdctlError(await call.request(['lease', 'keep-alive', ID]), 2, reason => `Error: ${reason}`);
  return print<Lease>(call, exit, {
    text: ({ TTL }) => leaseText(ID, `keepalived with TTL(${TTL})`),
    json: ({ header, TTL }) => ({ ...header, ID, TTL }),
  });
}, 'once');

const leaseCommands: Readonly<Record<string, Command>> = {
  'lease grant': {
    operands: [1],
    async run(call, [seconds = '']) {
      if (!/^\d+$/.test(seconds)) return undefined;
      const exit = asEtcdctlError(
        await call.request(call.words),
        1,
        reason => `Error: failed to grant lease (${reason})`,
      );
      return print<Lease>(call, exit, {
        text: ({ ID, TTL }) => leaseText(ID, `granted with TTL(${TTL}s)`),
        json: ({ header, ID, TTL }) => ({ ...header, ID, TTL, Error: '' }),
      });
    },
  },
  // Without `--once`, the command never ends.
  'lease keep-alive': {
    ...keepAlive,
    run: async (call, ids) => (call.flags.has('once') ? keepAlive.run(call, ids) : undefined),
  },
  'lease revoke': ofLease(async (call, id) => {
    const exit = asEtcdctlError(
      await call.request(['lease', 'revoke', id]),
      1,
      reason => `Error: failed to revoke lease (${reason})`,
    );
    return print(call, exit, { text: () => leaseText(id, 'revoked') });
  }),
  'lease timetolive': ofLease(async (call, id) =>
    print<LeaseTime>(call, await call.request(['lease', 'timetolive', id]), {
      text: ({ ttl, 'granted-ttl': granted }) =>
        leaseText(id, ttl < 0 ? 'already expired' : `granted with TTL(${granted}s), remaining(${ttl}s)`),
      json: ({ header, ttl, 'granted-ttl': granted = 0 }) => ({
        ...header,
        id,
        ttl,
        'granted-ttl': granted,
        keys: null,
      }),
    }),
  ),
};

const authStatus = plain<{ authRevision: number }>({}, ({ authRevision }) =>
  lines(['Authentication Status: false', `AuthRevision: ${authRevision}`]),
);

export const dataCommands: Readonly<Record<string, Command>> = {
  get,
  put: plain({ operands: [1, 2], options: 'lease' }, () => 'OK\n'),
  del: plain<Deletion>({ operands: [1], options: 'prefix from-key' }, ({ deleted = 0 }) => `${deleted}\n`),
  txn,
  compact: compaction,
  compaction,
  'alarm list': alarm('3.5'),
  'alarm disarm': alarm(),
  ...leaseCommands,
  'role list': plain<{ roles?: readonly string[] }>({}, ({ roles = [] }) => lines(roles)),
  'role add': plain({ operands: [1] }, (_, [role]) => `Role ${role} created\n`),
  'role delete': plain({ operands: [1] }, (_, [role]) => `Role ${role} deleted\n`),
  // etcdctl 3.4 lacks this command, and prints its help.
  'auth status': { run: async call => (call.isAtLeast('3.5') ? authStatus.run(call, []) : undefined) },
};
