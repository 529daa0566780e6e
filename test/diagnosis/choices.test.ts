// The commands in the advice of `status` are data, so that a screen can keep them whole and name their cost.
import { expect, test } from 'vitest';
import { statusReport } from '../../src/diagnosis/report.ts';
import { allSituations } from './situations.ts';

const COMMAND = /\b(ssh node\d|cmsh -c|quorate run [\w-]+|quorate status --|systemctl \w|journalctl -)/;

test('no sentence of a hint has a command inside it', () => {
  const sentences = allSituations().flatMap(({ situation, site, atMs }) => {
    const { causes, plan, fallback } = statusReport(situation, site, atMs);
    return [...causes, ...plan, ...(fallback?.plan ?? [])].flatMap(
      ({ hint = '', hintParts }) => hintParts?.map(({ text }) => text) ?? hint,
    );
  });
  expect(sentences.length).toBeGreaterThan(100);
  expect(sentences.filter(sentence => COMMAND.test(sentence))).toEqual([]);
});
