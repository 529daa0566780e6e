// Removes from the facts about a host whatever may be a password. Only the settings that quorate knows keep their values.

import type { EtcdSettings, HostSettings, Setting } from '../../core/platform/settings.ts';
import { isFlag } from '../../etcd/model/flags.ts';
import type { NodeReport } from './node-report.ts';

const HIDDEN = '(not shown)';

/** The URL of a discovery service is its token, and a probe of a pod may run a command with a password. */
const SECRET_PROPERTY = /^--discovery(-proxy)?$|\.exec\.command\.[1-9]|\.httpHeaders\./;

/** Returns the value of a flag or of another property as it may be shown and stored. */
export function shownValue(name: string, value: string): string {
  const isUnknownFlag = name.startsWith('--') && !name.includes(' ') && !isFlag(name.slice(2));
  return isUnknownFlag || SECRET_PROPERTY.test(name) ? HIDDEN : value.replace(/(?<=\/\/)[^/@\s]{1,200}@/g, '');
}

const shownProperties = (properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> =>
  new Map([...properties].map(([name, value]) => [name, shownValue(name, value)]));

const shownFlags = (flags: ReadonlyMap<string, Setting>): ReadonlyMap<string, Setting> =>
  new Map([...flags].map(([name, setting]) => [name, { ...setting, value: shownValue(`--${name}`, setting.value) }]));

const shownSettings = (settings: EtcdSettings): EtcdSettings => ({
  ...settings,
  values: shownFlags(settings.values),
  flags: shownFlags(settings.flags),
});

function shownHost(host: HostSettings): HostSettings {
  const { running, nextStart, afterReload, others, conditions } = host;
  return {
    ...host,
    running: running && shownSettings(running),
    nextStart: nextStart && shownSettings(nextStart),
    afterReload: afterReload && shownSettings(afterReload),
    others: others.map(shownSettings),
    conditions: conditions && { ...conditions, properties: shownProperties(conditions.properties) },
    machineId: undefined,
  };
}

export function withoutSecrets(report: NodeReport): NodeReport {
  return { ...report, ...(report.host && { host: shownHost(report.host) }), traits: shownProperties(report.traits) };
}
