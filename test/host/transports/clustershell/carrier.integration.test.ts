// Tests when a carrier gives up on a `clush` that never answers.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, expect, test, vi } from 'vitest';
import { Carrier } from '../../../../src/host/transports/clustershell/carrier.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { SYSTEM_PATH } from '../../../support/system-path.ts';

const bin = mkdtempSync('/tmp/quorate-test-clush-');
writeFileSync(`${bin}/clush`, '#!/bin/sh\ncat > /dev/null\n', { mode: 0o755 });
afterAll(() => rmSync(bin, { recursive: true }));

function start(isGatewayAnswering: boolean) {
  const [clock, onBreak] = [new ManualClock(0), vi.fn()];
  const carrier = new Carrier({
    ...{ topology: '', addresses: ['node001'], user: undefined, driver: { command: '', text: '' }, command: '' },
    ...{ clock, onBreak, environment: { PATH: `${bin}:${SYSTEM_PATH}` }, isGatewayAnswering: () => isGatewayAnswering },
  });
  return { carrier, clock, onBreak };
}

test('an unused clush process ends, so that quorate can exit', async () => {
  const { carrier, onBreak } = start(false);
  await carrier.ended;
  expect(onBreak).not.toHaveBeenCalled();
});

test.each([
  [false, [['it does not answer']]],
  [true, []],
])(
  'whether a silent clush counts as broken depends on whether its gateway answers others: %s',
  async (isGatewayAnswering, breaks) => {
    const { carrier, clock, onBreak } = start(isGatewayAnswering);
    const shell = carrier.take('node001');
    for (let pings = 0; pings < 4; pings += 1) await clock.advance(5_000);
    expect(onBreak.mock.calls).toEqual(breaks);
    shell?.kill();
    await carrier.ended;
  },
);
