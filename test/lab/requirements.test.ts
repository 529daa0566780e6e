import { expect, test } from 'vitest';
import { type Findings, missingRequirements, requirementsProblem, tools } from '../../src/lab/requirements.ts';

const whole: Findings = {
  platform: 'linux',
  root: true,
  privileged: true,
  debian: true,
  overlayfs: true,
  hasSharedNode: false,
  missingTools: [],
};

test('no requirement is reported on a machine that meets them all', () => {
  expect(missingRequirements(whole)).toEqual([]);
});

test('a Node with shared libraries cannot start on the hosts, and no package helps', () => {
  expect(missingRequirements({ ...whole, hasSharedNode: true })).toEqual([
    { what: expect.stringContaining('Node'), remedy: expect.stringContaining('nodejs.org') },
  ]);
});

test('on a system other than Linux, only Linux is reported as missing', () => {
  expect(missingRequirements({ ...whole, platform: 'darwin', root: false }).map(one => one.what)).toEqual([
    'Linux (this is darwin)',
  ]);
});

test('all missing requirements are reported at once, with how to meet them and what works without them', () => {
  const missing = missingRequirements({
    ...whole,
    root: false,
    overlayfs: false,
    debian: false,
    missingTools: tools.slice(0, 2),
  });
  expect(requirementsProblem(missing)).toMatchObject({
    kind: 'missing',
    message: [
      'the practice cluster needs what this machine does not have:',
      '  root: run it as root: network namespaces and mounts need it',
      '  overlayfs in the kernel: modprobe overlay',
      '  Debian, or a system made from it: the hosts are made from the machine’s own apt sources',
      '  mmdebstrap: apt-get install mmdebstrap',
      '  systemd-nspawn: apt-get install systemd-container',
      'without it, everything but `quorate lab` works: lint, doc and run against hosts of your own.',
    ].join('\n'),
    hint: undefined,
  });
});

test("a container's root is told about its capabilities, and another user only about root", () => {
  expect(missingRequirements({ ...whole, privileged: false }).map(one => one.remedy)).toEqual([
    expect.stringContaining('--privileged'),
  ]);
  expect(missingRequirements({ ...whole, root: false, privileged: false }).map(one => one.what)).toEqual(['root']);
});

test('--install is suggested if only packages are missing', () => {
  const missing = missingRequirements({ ...whole, missingTools: tools.slice(0, 1) });
  expect(requirementsProblem(missing).hint).toBe('let it install them: quorate lab up --install');
});
