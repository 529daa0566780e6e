import type { Choice } from '../../core/commands/choice.ts';
import type { HostSettings, Setting } from '../../core/platform/settings.ts';

/** True for the strings that Go's flag parser reads as true. */
export const isTrue = (value: string | undefined): boolean => /^(1|t|T|true|TRUE|True)$/.test(value ?? '');

/**
 * Finds each place that sets `--force-new-cluster` for the next start, with or without a systemd reload. With that
 * flag, etcd removes all other members from its own data, keeps the cluster ID, and serves clients alongside the real
 * cluster.
 */
export function forcingSettings({ nextStart, afterReload }: HostSettings): readonly Setting[] {
  return [afterReload, nextStart].flatMap(settings => {
    const setting = settings?.values.get('force-new-cluster');
    return setting && isTrue(setting.value) ? [setting] : [];
  });
}

/** Describes where the setting comes from, for example `ETCD_FORCE_NEW_CLUSTER in /etc/etcd.env`. */
export function describeForcing({ form, file }: Setting): string {
  const name = { flag: '--force-new-cluster', variable: 'ETCD_FORCE_NEW_CLUSTER', 'config-file': 'force-new-cluster' };
  return `${name[form]} in ${file ?? 'the unit as systemd has loaded it'}`;
}

/** Returns instructions for removing the `--force-new-cluster` setting. */
export function removeForcing(host: string, { file }: Setting): Choice {
  const purpose =
    file === undefined ? 'It is no longer in the unit files, so reload them' : 'Remove it from that file, then';
  return { purpose, command: `ssh ${host} systemctl daemon-reload` };
}
