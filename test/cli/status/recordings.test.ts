// `quorate status --from`, with files that may come from anybody.
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replayText } from '../../../src/cli/status/recordings.ts';
import { LARGEST_RECORDING_BYTES, parseRecording } from '../../../src/diagnosis/recording/recording.ts';
import { consistentPlaceholders } from '../../../src/facts/anonymize.ts';
import { pick, randomFrom } from '../../campaigns/random.ts';
import { recordingNames, recordingText, replayed, reportOfText } from '../../diagnosis/recordings.ts';
import { site } from '../../support/cli.ts';

const MASKED = recordingText('a member with a masked unit');

async function statusFrom(text: string, ...words: string[]) {
  const { folder, quorate, remove } = await site({ in: text });
  onTestFinished(remove);
  return { ...(await quorate('status', '--from', 'in', ...words)), copy: join(folder, 'copy') };
}

function edited(text: string, edit: (file) => unknown): string {
  const file = JSON.parse(text);
  edit(file);
  return JSON.stringify(file);
}

test("`status --from` gives the report and exit code of the recorded cluster, and the recording's age", async () => {
  const { exitCode, stdout, stderr } = await statusFrom(`\uFEFF${MASKED.replace('\n', '\r\n')}`);
  expect(exitCode).toBe(4);
  expect(stdout).toContain('[unit-masked, ');
  expect(stderr).toMatch(/as it was at 20\d\d-/);
});

test.each([
  ['is cut off', MASKED.slice(0, 5000), 'its end is missing'],
  ['is the output of --json', JSON.stringify(JSON.parse(MASKED).report), 'not written by quorate status --record'],
  ['has a later format', edited(MASKED, file => Object.assign(file, { format: 2 })), 'later release'],
  ['is too large', MASKED.padEnd(LARGEST_RECORDING_BYTES + 1), 'larger than 8 MiB'],
  ['is nested deeply', `${'['.repeat(500)}${']'.repeat(500)}`, 'nested too deeply'],
  [
    'has a fact of the wrong type',
    edited(MASKED, ({ cluster }) => Object.assign(cluster.paths, { value: 7 })),
    'damaged',
  ],
])('`status --from` reports one error for a file that %s', async (_, text, why) => {
  const { exitCode, stdout, stderr } = await statusFrom(text);
  expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
  expect(stderr).toMatch(new RegExp(`^error: .*${why}.*\\n  → .*$`));
});

test('a fact that a recording lacks makes its check incomplete, and a fact from a later release is ignored', () => {
  const text = edited(MASKED, ({ cluster }) => Object.assign(cluster, { lock: undefined, weather: { value: 'fine' } }));
  expect(reportOfText(text).checks).toContainEqual({
    name: 'runs',
    outcome: 'incomplete',
    text: 'these were not read: the lock',
  });
});

test('status never advises a command line that is stored in a recording', () => {
  const forged = edited(recordingText('the alarm stays after the quota was raised'), ({ cluster }) =>
    Object.assign(cluster.disarmCommand, { value: 'rm -rf /' }),
  );
  expect(JSON.stringify(reportOfText(forged))).not.toContain('rm -rf');
});

const FORGED_REMEDY = 'type rm -rf /';

test.each([
  [
    'a failed login',
    ({ hosts }) => {
      hosts[2].facts = { loginProblem: { value: { why: 'the key is refused', fix: FORGED_REMEDY } } };
    },
  ],
  [
    'an obstacle to the next start',
    ({ hosts }) => {
      hosts[2].facts.nextStart.value.obstacles = [{ kind: 'file', why: 'the key is refused', fix: FORGED_REMEDY }];
    },
  ],
])('the stored remedy for %s is never given as advice, but the cause is shown', (_, forge) => {
  const report = JSON.stringify(reportOfText(edited(MASKED, forge)));
  expect(report).toContain('the key is refused');
  expect(report).not.toContain('rm -rf');
});

test('the stored remedy for a role that comes from a category is replaced when the file is read', () => {
  const forged = edited(MASKED, ({ cluster }) =>
    Object.assign(cluster.description.value, { role_hint: FORGED_REMEDY }),
  );
  expect(parseRecording(forged)).toHaveProperty(
    'value.situation.description.role_hint',
    'run `quorate status` at the site, where it shows the remedy',
  );
});

test('text in a recording cannot control the terminal', async () => {
  const inName = await statusFrom(MASKED.replaceAll('node002', 'node002\\u001b[2J'));
  expect(inName.stderr).toContain('node002');
  const inMember = await statusFrom(MASKED.replaceAll('etcd2', 'forged\\u001b[2J'));
  expect(inMember.stdout).toContain('forged');
  expect(inName.stderr + inMember.stdout).not.toContain('\u001b');
});

function slotsIn(value, found = []) {
  for (const [key, inner] of Object.entries(value)) {
    found.push([value, key]);
    if (typeof inner === 'object' && inner !== null) slotsIn(inner, found);
  }
  return found;
}

test('a recording with a value of any type in any field yields a report or a clear error', () => {
  const random = randomFrom(73);
  const texts = ['a power cut damages a log', 'a member with a closed peer port'].map(recordingText);
  for (let trial = 0; trial < 150; trial += 1) {
    const text = edited(pick(texts, random), file => {
      for (const part of [file.cluster, file.hosts]) {
        const [holder, key] = pick(slotsIn(part), random);
        holder[key] = pick([null, -1, 1e300, '', 'x', [], {}, true, { $map: [1] }], random);
      }
    });
    expect(Object.keys(replayText(text))).toEqual([expect.stringMatching(/^(value|why)$/)]);
  }
});

test.each(recordingNames().filter((_, index) => index % 16 === 0))(
  'the anonymized copy of %s has no name or address of the site, and the same findings',
  async name => {
    const { copy } = await statusFrom(recordingText(name), '--record', 'copy', '--anonymize');
    const text = await readFile(copy, 'utf8');
    expect(text).not.toMatch(/node00\d|10\.141\./);
    expect((await stat(copy)).mode & 0o777).toBe(0o600);
    const kindsOf = ({ causes }) => causes.map(({ kind }) => kind);
    expect(kindsOf(reportOfText(text))).toEqual(kindsOf(replayed(name).report));
  },
);

test('placeholders replace names within words, domains and all kinds of addresses, and nothing else', () => {
  const replace = consistentPlaceholders(['db-b.corp.example.org', 'db-a', 'localhost', 'etcd']);
  expect(replace('/etcd/member-db-a.pem DB-B.corp.example.org localhost db-ab')).toBe(
    '/etcd/member-host1.pem host2.domain1.example localhost db-ab',
  );
  expect(replace('10.0.0.7:2379 [fd00::7]:2380 52:54:00:12:34:56 10.0.0.7 127.0.0.1 at 12:30:05 v3.5.16')).toBe(
    '198.18.0.1:2379 [2001:db8::2]:2380 02:00:00:00:00:03 198.18.0.1 127.0.0.1 at 12:30:05 v3.5.16',
  );
});

test('a recording that cannot be written is an error, after the report', async () => {
  const { exitCode, stdout, stderr } = await statusFrom(MASKED, '--record', '/nonexistent/file');
  expect(exitCode).toBe(3);
  expect(stdout).toContain('unit-masked');
  expect(stderr).toContain('the recording was not written to /nonexistent/file: no such file');
});
