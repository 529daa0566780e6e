import { expect, test } from 'vitest';
import { PUT_IN_PLACE, SAVE_SNAPSHOT } from '../../src/host/scripts/move-data.ts';
import { nameOfScript, withoutScriptNames } from '../../src/host/scripts/named-script.ts';

test('a named script is identified by its first line, even if it contains another script', () => {
  expect(nameOfScript(PUT_IN_PLACE)).toBe('put-in-place');
  expect(SAVE_SNAPSHOT).toContain('# quorate: snapshot-sums\n');
  expect(nameOfScript(SAVE_SNAPSHOT)).toBe('save-snapshot');
});

test('a string that merely contains a script, or has an unknown name, is not identified as a named script', () => {
  expect(nameOfScript(`echo hello\n${PUT_IN_PLACE}`)).toBeUndefined();
  expect(nameOfScript('# quorate: mine\necho hello')).toBeUndefined();
});

test('withoutScriptNames removes the name comments from a command line', () => {
  expect(withoutScriptNames('sh -c # quorate: same-file\ntest "$1" -ef "$2" same a b')).toBe(
    'sh -c test "$1" -ef "$2" same a b',
  );
});
