import { readingSettings, refusedSettings, runSettings, type SettingPlaces } from '../src/core/ansible/settings.ts';
import { markdownTable } from './markdown-table.ts';
import { settingsWithoutEffect } from './settings-without-effect.ts';

const code = (names: readonly string[]): string => names.map(name => `\`${name}\``).join(', ');
const keysOf = ({ keys }: Pick<SettingPlaces, 'keys'>): string => code(keys.map(key => key.replace(/^defaults\./, '')));

export function ansibleSettingsPage(notice: string): string {
  const honoured = [...Object.values(readingSettings), ...Object.values(runSettings)].map(keysOf).join(', ');
  const reasons = (settings: readonly (Pick<SettingPlaces, 'keys'> & { readonly why: string })[]): string =>
    markdownTable(
      ['settings', 'why'],
      settings.map(setting => [keysOf(setting), setting.why]),
    );
  return [
    `# Settings of ansible.cfg\n\n${notice}\n`,
    'Keys without a section are in `[defaults]`. `ANSIBLE_*` wins over the file, flags over both, keywords over flags, and variables over keywords.\n',
    `## Honoured\n\n${honoured}.\n`,
    'quorate keeps its own connection to each host, so `ControlMaster`, `ControlPath` and `ControlPersist` in options of ssh have no effect.\n',
    `## Refused\n\nWith \`invalid-setting\`, unless the value asks for what quorate does anyway.\n\n${reasons(refusedSettings)}`,
    `## Without effect\n\n${reasons(settingsWithoutEffect)}`,
  ].join('\n');
}
