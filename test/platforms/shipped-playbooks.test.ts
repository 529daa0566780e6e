import { existsSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { platformOf, supports, whyUnsupported } from '../../src/platforms/registry.ts';
import { EVERYWHERE, playbookNames, shippedPlaybooks } from '../../src/platforms/shipped-playbooks.ts';

test('the table of shipped playbooks matches the files in playbooks/', () => {
  const files = readdirSync('playbooks').filter(file => file.endsWith('.yml'));
  expect(playbookNames.map(name => `${name}.yml`).toSorted()).toEqual(files.toSorted());
});

test('every page that the table names exists', () => {
  const pages = playbookNames.flatMap(name => shippedPlaybooks[name].page?.replace(/#.*/, '') ?? []);
  expect(pages.filter(page => !existsSync(`docs/${page}`))).toEqual([]);
});

test.each(EVERYWHERE)('%s has no advice on what to do instead of a playbook that it supports', platform => {
  const { instead = {} } = platformOf({ platform });
  expect(playbookNames.filter(name => name in instead && supports({ platform }, name))).toEqual([]);
});

test('a refusal gives the advice of the platform, or else the platforms that have the playbook', () => {
  expect(whyUnsupported('rotate-authority', 'bcm')).toContain('BCM owns this authority');
  expect(whyUnsupported('rebuild-control-plane', 'systemd')).toBe(
    'rebuild-control-plane cannot be run on the platform systemd, only on kubeadm',
  );
  expect(whyUnsupported('snapshot', 'external')).toBeUndefined();
});
