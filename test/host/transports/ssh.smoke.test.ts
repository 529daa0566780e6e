import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import type { Connection, Job } from '../../../src/core/transport.ts';
import { clearAbandoned } from '../../../src/host/transports/abandoned.ts';
import { openSsh } from '../../../src/host/transports/ssh.ts';
import { runName } from '../../support/processes.ts';
import { realClock } from '../../support/real-clock.ts';
import { type Sshd, sshdMissing, startSshd } from '../../support/sshd.ts';
import { RECORDS } from './jobs-cases.ts';

if (sshdMissing && process.env.CI === 'true') throw new Error('sshd is missing: as root, `npm test smoke` unpacks it');

describe.skipIf(sshdMissing && process.env.CI !== 'true')('ssh', () => {
  const run = runName('ssh');
  const common = { clock: realClock, environment: process.env, graceMs: 500, reconnectMs: 3_000 };
  let sshd: Sshd;
  beforeAll(async () => {
    sshd = await startSshd();
  });
  afterAll(() => {
    sshd?.stop();
    // The connection to the host that went down could not remove these records.
    rmSync(`${RECORDS}/${run}-gone`, { recursive: true, force: true });
  });

  let count = 0;
  const job = (argv: readonly string[], more: Partial<Job> = {}): Job => {
    count += 1;
    return { id: `ssh-${count}`, argv, signal: new AbortController().signal, ...more };
  };
  const open = (key: keyof Sshd['args'], host = sshd.host) =>
    openSsh(host, `${run}-${key}`, { ...common, sshArgs: sshd.args[key] });
  const using = async (connection: Connection, work: (connection: Connection) => Promise<void>) => {
    try {
      await work(connection);
    } finally {
      await connection.close();
    }
  };

  test('reconnects after a dropped connection, and recovers the result of the job', async () => {
    await using(await open('ordinary'), async connection => {
      // Ends the server's side of the whole connection, from within a job.
      const cut = `
        parent() { read -r s < "/proc/$1/stat"; s=\${s##*) }; set -- $s; echo "$2"; }
        server=$(parent $(parent $PPID))
        kill -KILL "$server"; sleep 0.5; echo survived`;
      expect((await connection.execute(job(['sh', '-c', cut]))).stdout).toBe('survived\n');
      expect((await connection.execute(job(['echo', 'again']))).stdout).toBe('again\n');
    });
  });

  test('a key that the inventory names is tried besides those of the configuration', async () => {
    const host = { ...sshd.host, identityFile: sshd.key };
    await using(await open('stranger', host), async connection => {
      expect((await connection.execute(job(['echo', 'x']))).stdout).toBe('x\n');
    });
    await expect(open('stranger', { ...host, identityFile: '/nowhere/key' })).rejects.toMatchObject({
      hint: expect.stringContaining(' -i /nowhere/key '),
    });
  });

  test('works with a login shell that prints a greeting', async () => {
    await using(await open('greeted'), async connection => {
      expect((await connection.execute(job(['echo', 'x']))).stdout).toBe('x\n');
    });
  });

  test('an ssh older than 7.6, which knows no RemoteCommand, is used without it', async () => {
    const directory = mkdtempSync('/tmp/quorate-test-old-ssh-');
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const refusal = 'echo "command-line: line 0: Bad configuration option: remotecommand" >&2; exit 255';
    const script = `#!/bin/sh\ncase "$*" in *RemoteCommand*) ${refusal} ;; esac\nexec /usr/bin/ssh "$@"\n`;
    writeFileSync(`${directory}/ssh`, script, { mode: 0o755 });
    const environment = { ...process.env, PATH: `${directory}:${process.env.PATH}` };
    const options = { ...common, environment, sshArgs: sshd.args.ordinary };
    await using(await openSsh(sshd.host, `${run}-old`, options), async connection => {
      expect((await connection.execute(job(['echo', 'x']))).stdout).toBe('x\n');
    });
  });

  test('ssh may not ask for a password, even if the options of the host allow it', async () => {
    const directory = mkdtempSync('/tmp/quorate-test-batch-mode-');
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const script = `#!/bin/sh\n/usr/bin/ssh -G "$@" >> ${directory}/settings\nexec /usr/bin/ssh "$@"\n`;
    writeFileSync(`${directory}/ssh`, script, { mode: 0o755 });
    const environment = { ...process.env, PATH: `${directory}:${process.env.PATH}` };
    const host = { ...sshd.host, sshCommonArgs: ['-o', 'BatchMode=no'] };
    const options = { ...common, environment, sshArgs: sshd.args.ordinary };
    await using(await openSsh(host, `${run}-batch`, options), async () => {
      const modes = readFileSync(`${directory}/settings`, 'utf8').match(/^batchmode .*/gm);
      expect(new Set(modes)).toEqual(new Set(['batchmode yes']));
    });
  });

  test("falls back to one call per command if the host's shell cannot run the driver", async () => {
    await using(await open('bare'), async connection => {
      const out = await connection.execute(
        job(['sh', '-c', 'echo "$1"; cat; exit 3', 'sh', "it's\n"], { input: 'in' }),
      );
      expect(out).toMatchObject({ code: 3, stdout: "it's\n\nin", stderr: '' });
      // The secret must not appear in a command line on either machine.
      const processes = 'echo "$TOKEN"; cat /proc/[0-9]*/cmdline 2> /dev/null';
      const TOKEN = `${run}-secret\n1`;
      const seen = await connection.execute(job(['sh', '-c', processes], { environment: { TOKEN } }));
      expect(seen.stdout.split(TOKEN)).toEqual(['', expect.stringContaining('cat /proc/')]);
      const limited = connection.execute(job(['sleep', '60'], { timeoutMs: 300 }));
      await expect(limited).rejects.toMatchObject({ code: 'timed-out' });
      await expect(connection.execute(job(['sh', '-c', 'exit 255']))).rejects.toMatchObject({ code: 'answer-lost' });
    });
  });

  test.each<[string, keyof Sshd['args'], string]>([
    ['a key that is not accepted', 'stranger', 'ssh may not log in there'],
    ['an unknown host key', 'unknownHost', 'its host key is not in known_hosts'],
  ])('%s makes the host unreachable, with the reason', async (_, key, why) => {
    const failure = await open(key).catch((e: unknown) => e);
    expect(failure).toBeInstanceOf(Unreachable);
    expect(failure).toMatchObject({
      message: `node001 is unreachable: ${why}`,
      hint: expect.stringContaining('ssh -p'),
    });
  });

  test('a closed port makes the host unreachable, with the reason', async () => {
    const failure = await open('ordinary', { ...sshd.host, port: sshd.closedPort }).catch((e: unknown) => e);
    expect(failure).toBeInstanceOf(Unreachable);
    expect(failure).toMatchObject({ message: expect.stringContaining('refuses the connection') });
  });

  test('a host that goes down during a command causes answer-lost, and is unreachable afterwards', async () => {
    const other = await startSshd();
    const sshArgs = other.args.ordinary;
    await using(await openSsh(other.host, `${run}-gone`, { ...common, sshArgs }), async connection => {
      const cut = `
        parent() { read -r s < "/proc/$1/stat"; s=\${s##*) }; set -- $s; echo "$2"; }
        server=$(parent $(parent $PPID))
        sleep 0.3; kill -KILL "$server"`;
      const running = connection.execute(job(['sh', '-c', cut]));
      other.stop();
      await expect(running).rejects.toMatchObject({ code: 'answer-lost' });
      await expect(connection.execute(job(['true']))).rejects.toBeInstanceOf(Unreachable);
    });
  });

  const processes = () =>
    readdirSync('/proc')
      .filter(name => /^\d+$/.test(name))
      .map(pid => commandLine(pid))
      .filter(line => line.includes(`-p ${sshd.host.port} `) && line.includes('ControlPath='));
  const directories = () => [
    ...new Set(processes().flatMap(line => /ControlPath=(\S+)\/master/.exec(line)?.[1] ?? [])),
  ];

  test('closing leaves neither a process nor a directory', async () => {
    const connection = await open('ordinary');
    const [directory = ''] = directories();
    expect(existsSync(directory)).toBe(true);
    await connection.close();
    expect(existsSync(directory)).toBe(false);
    await expect.poll(processes).toEqual([]);
  });

  test('the connections of a killed process are cleaned up, and those of a live one are kept', async () => {
    const openedBy = (process: string) =>
      openSsh(sshd.host, `${run}-${process}`, {
        ...common,
        sshArgs: sshd.args.ordinary,
        opener: { process, hasEnded: () => false },
      });
    const gone = await openedBy('gone');
    const [abandoned = ''] = directories();
    await using(await openedBy('living'), async living => {
      await clearAbandoned({ process: 'another', hasEnded: process => process === 'gone' });
      expect(existsSync(abandoned)).toBe(false);
      await expect.poll(directories).toHaveLength(1);
      expect((await living.execute(job(['echo', 'x']))).stdout).toBe('x\n');
    });
    await expect.poll(processes).toEqual([]);
    await gone.close();
  });
});

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}
