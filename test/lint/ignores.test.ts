import { expect, test } from 'vitest';
import { positionOf } from '../../src/core/source.ts';
import { commentsOf } from '../../src/lint/comments.ts';
import { lintWithIgnores } from '../support/lint-world.ts';

/** One line for each finding: its kind, whether it is suppressed, and its position. */
async function told(text: string): Promise<readonly string[]> {
  const all = await lintWithIgnores({ 'a.yml': text });
  return all.map(({ finding: { code, span, message }, suppressed }) => {
    const at = span ? positionOf(span.source, span.start) : { line: 0, column: 0 };
    const why = suppressed?.kind === 'ignored' ? `ignored: ${suppressed.reason}` : message;
    return `${at.line}:${at.column} ${code}: ${why}`;
  });
}

const play = (tasks: string): string => `- hosts: headnode\n  tasks:\n${tasks}`;

test.each<[string, string, readonly string[]]>([
  [
    'at the end of the line',
    play('    - member: { name: a, wait: no } # quorate-ignore boolean-string: Ansible reads it too\n'),
    ['3:32 boolean-string: ignored: Ansible reads it too'],
  ],
  [
    'on the line above, through blank lines and other comments',
    play('    # quorate-ignore boolean-string: as it was\n    # and so on\n\n    - member: { name: a, wait: no }\n'),
    ['6:32 boolean-string: ignored: as it was'],
  ],
  [
    'two comments above one line, each with a code of its own',
    play(
      '    - member: { name: localhost }\n      # quorate-ignore unused-name: later\n      # quorate-ignore boolean-string: yes\n      register: on_it\n',
    ),
    [
      '3:17 invalid-value: a member needs a name of its own',
      '6:17 unused-name: ignored: later',
      '5:24 unused-ignore: there is no `boolean-string` to ignore here',
    ],
  ],
  [
    'several codes, a warning of a code that may be an error too among them',
    play('    - member: { name: localhost, wait: no } # quorate-ignore invalid-value, boolean-string: a lab\n'),
    ['3:40 boolean-string: ignored: a lab', '3:17 invalid-value: ignored: a lab'],
  ],
  [
    'not for a line further down',
    play('    # quorate-ignore boolean-string: here\n    - member:\n        name: a\n        wait: no\n'),
    [
      '6:15 boolean-string: `no` is a string in YAML 1.2, taken for false here',
      '3:22 unused-ignore: there is no `boolean-string` to ignore here',
    ],
  ],
  [
    'an error can be accepted too',
    play('    - membr: { name: a } # quorate-ignore unknown-module: not yet\n'),
    ['3:7 unknown-module: ignored: not yet'],
  ],
  [
    'no reason',
    play('    - member: { name: a, wait: no } # quorate-ignore boolean-string\n'),
    [
      '3:32 boolean-string: `no` is a string in YAML 1.2, taken for false here',
      '3:37 invalid-ignore: this ignores nothing: it has no reason',
    ],
  ],
  [
    'no reason, but a colon',
    play('    - member: { name: a } # quorate-ignore boolean-string:\n'),
    ['3:27 invalid-ignore: this ignores nothing: it has no reason'],
  ],
  [
    'no code',
    play('    - member: { name: a } # quorate-ignore: all of it\n'),
    ['3:27 invalid-ignore: this ignores nothing: it names no code'],
  ],
  [
    'an unknown code',
    play('    - member: { name: a } # quorate-ignore bolean-string: why\n'),
    ['3:44 invalid-ignore: there is no code `bolean-string`'],
  ],
  [
    'another word that begins alike is another word',
    play('    - member: { name: a } # quorate-ignored boolean-string: why\n'),
    [],
  ],
  [
    'an unused one is not reported where an error may hide what it is for',
    play('    - member: { name: a } # quorate-ignore unused-name: later\n    - membr: {}\n'),
    ['4:7 unknown-module: there is no module `membr`'],
  ],
  [
    'in a string, quoted or in a block, it is no comment',
    play(
      '    - show:\n        msg: |\n          # quorate-ignore nonsense\n    - show: { msg: "# quorate-ignore nonsense" }\n',
    ),
    [],
  ],
])('a quorate-ignore comment: %s', async (_what, text, expected) => {
  expect(await told(text)).toEqual(expected);
});

test('an ignore comment after | covers all lines of its block scalar, and none after it', () => {
  const text = 'a: | # first\n  one\n  # no comment\n  two\nb: # second\n  - "#3"\n# last';
  const found = commentsOf({ name: 'a', text }).map(({ text, lines }) => [text, ...lines]);
  expect(found).toEqual([
    ['# first', 1, 4],
    ['# second', 5, 5],
    ['# last', 7, 7],
  ]);
});

test('ignore comments work with CRLF line endings', async () => {
  const text = play('    # quorate-ignore boolean-string: above\n    - member: { name: a, wait: no }\n').replaceAll(
    '\n',
    '\r\n',
  );
  expect(await told(text)).toEqual(['4:32 boolean-string: ignored: above']);
});

test('comments get the right positions, also after flow collections, document markers and anchors', () => {
  const text = '%YAML 1.2\n---\na: &x { b: [1, 2] } # one\nc: *x # two\n\n# three\n- - d # four\n';
  for (const { text: comment, start } of commentsOf({ name: 'a', text }))
    expect(text.slice(start, start + comment.length)).toBe(comment);
  expect(commentsOf({ name: 'a', text })).toHaveLength(4);
});
