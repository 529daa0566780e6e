import { expect, test } from 'vitest';
import { PUT_IN_PLACE, SAVE_SNAPSHOT } from '../../src/host/scripts/move-data.ts';
import { nameOfScript, withoutScriptNames } from '../../src/host/scripts/named-script.ts';

test('a script is known by its first line, also if it contains another script', () => {
  expect(nameOfScript(PUT_IN_PLACE)).toBe('put-in-place');
  expect(SAVE_SNAPSHOT).toContain('# quorate: snapshot-sums\n');
  expect(nameOfScript(SAVE_SNAPSHOT)).toBe('save-snapshot');
});

test('a text that only contains a script, or has an unknown name, is none of our scripts', () => {
  expect(nameOfScript(`echo hello\n${PUT_IN_PLACE}`)).toBeUndefined();
  expect(nameOfScript('# quorate: mine\necho hello')).toBeUndefined();
});

test('a command line can be compared without the names', () => {
  expect(withoutScriptNames('sh -c # quorate: same-file\ntest "$1" -ef "$2" same a b')).toBe(
    'sh -c test "$1" -ef "$2" same a b',
  );
});
