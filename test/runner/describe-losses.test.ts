import { expect, test } from 'vitest';
import { describeLosses } from '../../src/core/events/losses.ts';

const remove = (name: string) => ({ kind: 'membership', change: 'remove', member: { name } });
const wipe = (host: string) => ({ kind: 'service', effect: 'wipe', wipesDisks: true, hosts: [host] });

test.each([
  ['remove node003 and wipe its disks', [remove('node003'), wipe('node003')]],
  ['remove node003 and wipe the disks of node002', [remove('node003'), wipe('node002')]],
  ['wipe the disks of node003 and remove node003', [wipe('node003'), remove('node003')]],
])('the confirmation prompt says "%s"', (text, risks) => {
  expect(describeLosses(risks.map(risk => ({ verdict: { risk } })))).toBe(text);
});
