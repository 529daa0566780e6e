// The expected modes are those that chmod(1) of GNU coreutils 9.1 sets with umask 022.
import { expect, test } from 'vitest';
import { modeAfter } from '../../../src/modules/files/file-mode.ts';

test.each([
  ['0750', '644', '750'],
  ['u=rwx,g=rx,o=', '644', '750'],
  ['u+x', '644', '744'],
  ['a-w', '664', '444'],
  ['+x', '644', '755'],
  ['+w', '444', '644'],
  ['g=u', '644', '664'],
  ['o=g,u-r', '640', '244'],
  ['u=rwX,g=rX,o=', '644', '640'],
  ['u=rwX,g=rX,o=', '744', '750'],
  ['u+s,o+t', '755', '5755'],
  ['u=rw', '4755', '655'],
  ['ug+rw,o-rwx', '444', '660'],
  ['a=rx+w', '600', '777'],
])('the mode %s changes a file with %s as chmod does', (mode, before, after) => {
  expect(modeAfter(mode, { mode: before, isDirectory: false })).toBe(after);
});

test.each([
  ['a+X', '644', '755'],
  ['u=rwx,g=rx,o=', '2755', '2750'],
  ['o=rx', '1777', '775'],
])('the mode %s changes a directory with %s as chmod does', (mode, before, after) => {
  expect(modeAfter(mode, { mode: before, isDirectory: true })).toBe(after);
});
