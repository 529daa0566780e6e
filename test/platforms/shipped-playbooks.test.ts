import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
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

test('the message of a failed check offers its command in `next`, and not inside a sentence', () => {
  const messages: string[] = [];
  const collect = (key: unknown, value: unknown): unknown => {
    if (key === 'fail_msg' || key === 'fail') messages.push(JSON.stringify(value));
    return value;
  };
  const files = readdirSync('playbooks', { recursive: true, encoding: 'utf8' }).filter(file => file.endsWith('.yml'));
  for (const file of files) parse(readFileSync(`playbooks/${file}`, 'utf8'), collect);
  expect(messages.length).toBeGreaterThan(30);
  // A resume that is due only after a later reboot is not a next command.
  expect(messages.filter(message => /: (ssh|cmsh|apt-get|systemctl|quorate) (?!resume)/.test(message))).toEqual([]);
});
