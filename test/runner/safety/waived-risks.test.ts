// An undo may pass a refusal without `--allow`, so each limit of that exception has a row.
import { expect, test } from 'vitest';
import { Consent } from '../../../src/runner/dry-run/consent.ts';
import { isPermittedUndo } from '../../../src/runner/safety/guards/waived-risks.ts';

/** The run has harmed node001, and nothing else. */
function isPermitted({ risk = {}, refusedFor = ['no-quorum'], allowed = [] }) {
  const verdict = {
    kind: 'refused',
    risk: { kind: 'service', effect: 'restart', hosts: ['node001'], ...risk },
    refusals: refusedFor.map(name => ({ name, reason: '', next: '' })),
  };
  return isPermittedUndo(verdict, {
    history: { isTouched: host => host === 'node001' },
    consent: new Consent(allowed),
  });
}

test('an undo may restart the harmed member, despite what the harm causes and what the user has allowed', () => {
  expect(isPermitted({ refusedFor: ['no-quorum', 'unseen', 'no-snapshot'] })).toBe(true);
  expect(isPermitted({ refusedFor: ['no-quorum', 'voters-down'], allowed: ['voters-down'] })).toBe(true);
});

test.each([
  ['restart another member too', { risk: { hosts: ['node001', 'node002'] } }],
  ['restart hosts that are not known', { risk: { anyHost: true } }],
  ['stop the member', { risk: { effect: 'stop' } }],
  ['wipe the member', { risk: { effect: 'wipe' } }],
  ['give up the only copy of data', { refusedFor: ['no-quorum', 'only-copy'] }],
])('an undo may not %s', (_, change) => {
  expect(isPermitted(change)).toBe(false);
});
