import { expect, test } from 'vitest';
import { asMarkdown } from '../../src/reference/playbook-reference.ts';

test('an indented command becomes a code block, and the second line of a list item does not', () => {
  expect(asMarkdown('- one way,\n  continued\n\n  quorate status')).toBe(
    '- one way,\n  continued\n\n```\nquorate status\n```\n',
  );
});
