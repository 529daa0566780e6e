// The formats that 784cf994 was the first release to store. offsite.integration.test.ts opens its off-site copies.
import { expect, onTestFinished, test } from 'vitest';
import { parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { site } from '../support/cli.ts';
import { fixture, fixturePath, missingFields } from './releases.ts';

const release = '../later-releases/784cf994';

async function statusFrom(recording: string) {
  const here = await site();
  onTestFinished(() => here.remove());
  const { exitCode, stdout } = await here.quorate('status', '--from', fixturePath(release, recording), '--json');
  return { exitCode, report: JSON.parse(stdout) };
}

test('the fixtures have the formats journal 7, record of a cluster 9 and recording 1', () => {
  expect(fixture(release, 'runs/set-options-killed/journal.jsonl')).toMatch(/^\{"journal":7,/);
  expect(JSON.parse(fixture(release, 'stored/status-memory.json'))).toMatchObject({ format: 9 });
  expect(JSON.parse(fixture(release, 'stored/recording-anonymized.json'))).toMatchObject({ format: 1 });
});

test.each(['status-memory.json', 'status-memory-restored.json'])(
  'the stored cluster record %s is read without loss',
  name => {
    const text = fixture(release, `stored/${name}`);
    // A `pastTroubles` of 0 is read as absent.
    const { format: _, ...stored } = JSON.parse(text.replaceAll('"pastTroubles":0,', ''));
    expect(parseMemory(text)).toMatchObject(stored);
  },
);

test('a recording of a stopped member gives the members and the advice that the release gave', async () => {
  const then = JSON.parse(fixture(release, 'output/status-member-down.json'));
  const { exitCode, report } = await statusFrom('stored/systemd/recording-member-down.json');
  expect(exitCode).not.toBe(0);
  expect(report).toMatchObject({ members: then.members, plan: then.plan });
  expect(missingFields(release, 'output/status-member-down.json', report)).toEqual([]);
});

test('an anonymized recording of a healthy cluster is still healthy', async () => {
  const { exitCode, report } = await statusFrom('stored/recording-anonymized.json');
  expect([exitCode, report.members.length]).toEqual([0, 3]);
});
