import { meanings } from '../src/core/ansible/semantics.ts';
import {
  readingSettings,
  refusedSettings,
  runSettings,
  type SettingPlaces,
  settingsWithoutEffect,
} from '../src/modules/ansible/settings.ts';

const code = (names: readonly string[]): string => names.map(name => `\`${name}\``).join(', ');
const keysOf = ({ keys }: Pick<SettingPlaces, 'keys'>): string => code(keys.map(key => key.replace(/^defaults\./, '')));

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map(cells => `| ${cells.join(' | ')} |\n`).join('');
}

const blocks: Readonly<Record<string, () => string>> = {
  meanings: () =>
    table(
      ['', 'quorate', 'ansible'],
      Object.values(meanings).map(({ subject, quorate, ansible }) => [subject, quorate, ansible]),
    ),
  honoured: () => `${[...Object.values(readingSettings), ...Object.values(runSettings)].map(keysOf).join(', ')}.\n`,
  refused: () =>
    table(
      ['setting', 'why'],
      refusedSettings.map(setting => [keysOf(setting), setting.why]),
    ),
  'without-effect': () =>
    table(
      ['settings', 'why'],
      settingsWithoutEffect.map(group => [keysOf(group), group.why]),
    ),
};

/** Fills what stands between `<!-- NAME -->` and `<!-- end -->` in docs/write/ansible.md. */
export function ansiblePage(text: string): string {
  return text.replaceAll(
    /(<!-- ([\w-]+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (whole, start: string, name: string, end: string) => {
      const block = blocks[name];
      return block ? `${start}\n${block()}\n${end}` : whole;
    },
  );
}
