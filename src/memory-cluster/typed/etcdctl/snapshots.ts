// The commands of etcdctl for snapshots. Their log, which goes to standard error, is left out.
import { posix } from 'node:path';
import { failed } from '../../commands/program.ts';
import { RESTORE_OPTIONS } from '../../commands/snapshots.ts';
import { absolutePath } from '../files.ts';
import { successWith } from '../terminal.ts';
import type { Command } from './call.ts';
import { asEtcdctlError, asRows, print, sizeText } from './output.ts';

interface SnapshotStatus {
  readonly hash: number;
  readonly revision: number;
  readonly totalKey: number;
  readonly totalSize: number;
}

/** etcdctl's exit status for a snapshot that was not saved. */
const INTERRUPTED = 5;

const save: Command = {
  operands: [1],
  async run(call, [given = '']) {
    const { endpoints, terminal } = call;
    const path = absolutePath(given, terminal);
    if (endpoints.length > 1)
      return failed(
        INTERRUPTED,
        `Error: snapshot must be requested to one selected node, not multiple [${endpoints.join(' ')}]`,
      );
    if (!terminal.machine.disk.find(posix.dirname(path)))
      return failed(INTERRUPTED, `Error: could not open ${given}.part (open ${given}.part: no such file or directory)`);
    const exit = asEtcdctlError(
      await call.request(['snapshot', 'save', path]),
      INTERRUPTED,
      reason => `Error: ${reason}`,
    );
    if (exit.code !== 0) return exit;
    return successWith(`Snapshot saved at ${given}\n${call.isAtLeast('3.6') ? 'Server version 3.6.0\n' : ''}`);
  },
};

/** Builds a command that works on a file. Since 3.6, only etcdutl has these. */
function ofFile(verb: string, { run, ...form }: Command): Command {
  return {
    ...form,
    operands: [1],
    async run(call, [given = '']) {
      if (call.isAtLeast('3.6')) return undefined;
      const exit = await run(call, [absolutePath(given, call.terminal)]);
      const warning = call.isAtLeast('3.5') ? `Deprecated: Use \`etcdutl snapshot ${verb}\` instead.\n\n` : '';
      return exit && { ...exit, stderr: warning + exit.stderr };
    },
  };
}

export const snapshotCommands: Readonly<Record<string, Command>> = {
  'snapshot save': save,
  'snapshot status': ofFile('status', {
    hasTable: true,
    run: async (call, [path = '']) =>
      print<SnapshotStatus>(call, await call.request(['snapshot', 'status', path]), {
        text: ({ hash, revision, totalKey, totalSize }) =>
          asRows(
            call,
            ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE'],
            [[hash.toString(16), revision, totalKey, sizeText(totalSize)]],
          ),
      }),
  }),
  'snapshot restore': ofFile('restore', {
    options: RESTORE_OPTIONS.replaceAll('=', ''),
    run: (call, [path = '']) => call.request(['snapshot', 'restore', path]),
  }),
};
