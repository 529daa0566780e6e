import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { certificateFilesOf, effectiveSettings, parseOptions, separateWalDir } from '../../etcd/model/settings.ts';

const params = closedObject({
  options: Type.Array(Type.String(), {
    default: [],
    description: 'Flags that etcd should have, such as `options` of `etcd_site`, for `missing`.',
  }),
  known_values: Type.Array(Type.Record(Type.String(), Type.Unknown()), {
    default: [],
    description:
      'Maps from flags, without their dashes, to the values that they may have, for `unexpected`. Null means unset.',
  }),
});

const returns = Type.Object({
  running: Type.Boolean(),
  name: Type.String({ description: 'The name of the member. Like the directories, empty if the host has no etcd.' }),
  data_dir: Type.String(),
  wal_dir: Type.String({ description: 'Empty unless the write-ahead log has a directory of its own.' }),
  user: Type.String({ description: 'The user that the unit names; empty if it names none.' }),
  certificate_files: Type.Array(Type.String(), { description: 'Its certificates, keys and authorities.' }),
  missing: Type.Array(Type.String(), { description: 'Those of `options` that etcd lacks, or has with another value.' }),
  unexpected: Type.Array(Type.String(), {
    description: 'The flags of `known_values` for which the next start would get none of those values.',
  }),
});

export const etcdSettings = observe<typeof params, typeof returns>({
  name: 'etcd_settings',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Reports the settings with which etcd runs on a host, or would be started.',
  description: [
    'Reads the running process, or else the unit `etcd` with its drop-ins and environment files. As in etcd, a configuration file replaces all other',
    'settings, and a flag wins over a variable.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Does etcd have this quota?',
      yaml: ['- etcd_settings:', '    options: [--quota-backend-bytes=8589934592]', '  register: settings'].join('\n'),
    },
  ],
  async observe(probe, { options, known_values }) {
    const host = await readSettings(probe);
    const settings = effectiveSettings(host);
    const missing = [...parseOptions(options)].filter(([name, value]) => settings?.values.get(name)?.value !== value);
    const written = (host.afterReload ?? host.nextStart)?.values;
    const isKnown = (name: string): boolean =>
      known_values.some(values => values[name]?.toString() === written?.get(name)?.value);
    const unexpected = [...new Set(known_values.flatMap(values => Object.keys(values)))].filter(name => !isKnown(name));
    return {
      running: host.running !== undefined,
      name: settings?.name ?? '',
      data_dir: settings?.dataDir ?? '',
      wal_dir: settings ? separateWalDir(settings, settings.dataDir) : '',
      user: host.conditions?.user ?? '',
      certificate_files: certificateFilesOf(settings),
      missing: missing.map(([name, value]) => `--${name}=${value}`),
      unexpected,
    };
  },
});
