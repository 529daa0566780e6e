// The reader of exclude lists is compared with rsync, which applies them under BCM.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execaSync } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { isExcluded, parseExcludeList } from '../../../src/platforms/bcm/exclude-list.ts';

const FILES = [
  '/var/lib/etcd/member/snap/db',
  '/var/lib/etcd.aside/20260401T083000Z/member/snap/db',
  '/etc/kubernetes/kube-apiserver.yaml.stopped',
  '/etc/kubernetes/manifests/kube-apiserver.yaml',
  '/data/etcd/.hidden',
  '/etcd',
];

function keptByRsync(rules: readonly string[]): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'quorate-excludes-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [image, node] = [join(root, 'image'), join(root, 'node')];
  mkdirSync(image);
  for (const file of FILES) {
    mkdirSync(dirname(node + file), { recursive: true });
    writeFileSync(node + file, '');
  }
  execaSync('rsync', ['-r', '--delete', '--exclude-from=-', `${image}/`, `${node}/`], {
    input: `${rules.join('\n')}\n`,
  });
  return FILES.filter(file => existsSync(node + file));
}

const keptByQuorate = (rules: readonly string[]): readonly string[] =>
  FILES.filter(file => isExcluded(parseExcludeList(rules), file));

test.each([
  [['# a comment']],
  [['- /var/lib/etcd']],
  [['- /var/lib/etcd/']],
  [['- /var/lib/etcd/*']],
  [['- /var/lib/etcd*']],
  [['- /var/lib/etcd**']],
  [['- /var/lib/etcd/***']],
  [['- /var/*/etcd.?side']],
  [['- /var/**']],
  [['- /data/*/*']],
  [['- etcd']],
  [['- etcd/']],
  [['- snap/db']],
  [['- *.stopped']],
  [['- *']],
  [['- **']],
  [['+ /var/lib/etcd.aside', '- /var/lib/*']],
  [['- /var/lib/*', '+ /var/lib/etcd.aside']],
])("the exclude list %j protects the same files in quorate's reader as in rsync", rules => {
  expect(keptByQuorate(rules)).toEqual(keptByRsync(rules));
});

test.each([[['- /var/**/db']], [['- /var/lib/[e]tcd']], [['+ /var/lib/[e]tcd', '- /var/lib/*']], [['- /var/*', '!']]])(
  'the unsupported exclude rule %j counts as protecting nothing',
  rules => {
    expect(keptByQuorate(rules)).toEqual([]);
  },
);

test('a path with a `no-new-files` rule counts as kept', () => {
  expect(keptByQuorate(['no-new-files: - /data/*'])).toEqual(['/data/etcd/.hidden']);
});

test.each([
  ['- /srv/old/*', true],
  ['- /srv/old', true],
  ['- /srv/old/2026*', false],
])('isExcluded decides whether the rule %s protects all contents of a directory', (rule, isKept) => {
  expect(isExcluded(parseExcludeList([rule]), '/srv/old/')).toBe(isKept);
});
