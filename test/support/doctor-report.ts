// Replays the answers of cmsh that a report of `quorate doctor` contains.

import type { Probe } from '../../src/core/host.ts';
import { EXCHANGE_PREFIX, type Exchange } from '../../src/doctor/transcript.ts';
import { scriptsInBatch } from '../../src/platforms/bcm/client/batch.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

export function exchangesIn(report: string): readonly Exchange[] {
  const lines = report.split('\n').filter(line => line.startsWith(EXCHANGE_PREFIX));
  return lines.map((line): Exchange => JSON.parse(line.slice(EXCHANGE_PREFIX.length)));
}

/** Returns a head node whose cmsh answers as in the report. A question that the report lacks throws. */
export function replayedHeadNode(report: string): Probe {
  const exchanges = exchangesIn(report);
  const { host } = scriptedHost({ name: 'replay', params: {}, hosts: { headnode: {} }, expect: {} });
  return {
    ...host,
    async read({ argv, input }) {
      // A report has each query by itself, and quorate falls back to that if a batch fails.
      if (argv[0] === 'test' || scriptsInBatch(input ?? '')) return { code: 1, stdout: '', stderr: '', durationMs: 1 };
      const exchange = exchanges.find(({ script }) => script === input);
      if (!exchange) throw new Error(`the report has no answer to:\n${input}`);
      return { ...exchange, durationMs: 1 };
    },
  };
}
