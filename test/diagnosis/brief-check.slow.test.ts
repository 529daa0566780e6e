// On a healthy, unchanged cluster, `status` skips the probes that no check needs.

import { describe, expect, test } from 'vitest';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { LIST_SURROUNDINGS } from '../../src/host/scripts/inspections.ts';
import { READ_SETTINGS } from '../../src/host/scripts/read-settings.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { MANAGED, nodesUpTo } from '../../src/stage/stage.ts';
import { faults } from '../faults/on-any-stage.ts';
import { stageOn } from '../support/memory-cluster/runs.ts';
import { checkStatusOn } from '../support/memory-cluster/status.ts';

const hostsThatRan = (script, { commands }) =>
  commands.filter(command => command.includes(script)).map(command => command.split(':')[0]);
const listsSurroundings = look => hostsThatRan(LIST_SURROUNDINGS, look).length > 0;

async function checkedOnce(platform) {
  const cluster = await memoryCluster({ voters: 3, platform });
  await stageOn(cluster).run('snapshot');
  return { cluster, first: await checkStatusOn(cluster) };
}

describe.each(MANAGED)('repeated status checks on %s', platform => {
  test('the second check is brief, and has the same outcomes as a thorough one', async () => {
    const { cluster, first } = await checkedOnce(platform);
    const [brief, thorough] = [await checkStatusOn(cluster), await checkStatusOn(cluster, { isThorough: true })];
    expect([first, brief, thorough].map(listsSurroundings)).toEqual([true, false, true]);
    const outcomesOf = ({ report }) => report.checks.map(({ name, outcome }) => [name, outcome]);
    expect(outcomesOf(brief)).toEqual(outcomesOf(thorough));
  });

  test("a brief check reuses the stored lists of the hosts' surroundings until they are an hour old", async () => {
    const { cluster, first } = await checkedOnce(platform);
    await cluster.pass(1900);
    const { lastHealthy } = (await checkStatusOn(cluster)).memory;
    const { hosts, atMs } = parseMemory(memoryText(first.memory)).lastHealthy;
    expect(lastHealthy).toMatchObject({ hosts, listedMs: atMs });
    expect(lastHealthy.atMs).toBeGreaterThan(lastHealthy.listedMs);
    await cluster.pass(1900);
    expect(listsSurroundings(await checkStatusOn(cluster))).toBe(true);
  });

  test("a symptom or a changed setting makes status list the hosts' surroundings again", async () => {
    const { cluster } = await checkedOnce(platform);
    await stageOn(cluster).run('raise-quota');
    expect(listsSurroundings(await checkStatusOn(cluster))).toBe(true);
    await faults.off.strike(stageOn(cluster), 'node003');
    expect(listsSurroundings(await checkStatusOn(cluster))).toBe(true);
  });
});

test('status reads the settings of each host only once', async () => {
  const { cluster } = await checkedOnce('systemd');
  expect(hostsThatRan(READ_SETTINGS, await checkStatusOn(cluster)).toSorted()).toEqual(nodesUpTo(5));
});
