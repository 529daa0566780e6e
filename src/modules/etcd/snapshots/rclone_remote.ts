import { control } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';

/** Matches the options by which a remote is built on others, as those of the types alias, crypt, union and combine are. */
const REFERENCE = /^(?:remotes?|upstreams)\s*[=:](.*)/;

export const rcloneRemote = control({
  name: 'rclone_remote',
  summary: 'Reduces a configuration of rclone to one remote and the remotes that it is built on.',
  description: 'Comments are left out, because they may hold former keys. The task needs `no_log`.',
  params: closedObject({
    configuration: Type.String({ description: 'The text of an rclone.conf.' }),
    remote: Type.String({ description: 'The remote, as NAME:PATH.' }),
  }),
  returns: Type.Object({
    configuration: Type.String({ description: 'The sections of these remotes, or the whole text after a problem.' }),
    problem: Type.String({ description: 'Why the remote cannot be taken from the text; otherwise empty.' }),
  }),
  examples: [
    {
      title: 'The part that a member needs',
      yaml: `- rclone_remote:\n    configuration: "{{ lookup('env', 'RCLONE_SETTINGS') }}"\n    remote: offsite:etcd\n  register: needed\n  no_log: true`,
    },
  ],
  control({ configuration, remote }) {
    const sections = sectionsOf(configuration);
    // A remote such as `:s3:bucket` has its settings in itself.
    const name = /^([^:,/]+)[:,]/.exec(remote)?.[1];
    const isMissing = name !== undefined && !sections.has(name);
    const fields = isMissing
      ? { configuration, problem: whyMissing(name, configuration) }
      : { configuration: neededSections(remote, sections), problem: '' };
    return [{ kind: 'result', fields }];
  },
});

/** The lines of each remote, by its name. */
type Sections = ReadonlyMap<string, readonly string[]>;

function sectionsOf(configuration: string): Sections {
  const sections = new Map<string, string[]>();
  let current: string[] = [];
  for (const line of configuration.split('\n').map(one => one.trim())) {
    const name = /^\[(.*)\]$/.exec(line)?.[1]?.trim();
    if (name !== undefined) {
      current = sections.getOrInsert(name, []);
    } else if (!/^(?:[#;]|$)/.test(line)) current.push(line);
  }
  return sections;
}

function neededSections(destination: string, sections: Sections): string {
  const namedIn = (text: string): readonly string[] => [...sections.keys()].filter(name => namesRemote(text, name));
  const needed = new Set(namedIn(destination));
  // The set grows while it is read.
  for (const remote of needed) {
    const references = (sections.get(remote) ?? []).flatMap(line => REFERENCE.exec(line)?.[1] ?? []);
    for (const other of references.flatMap(namedIn)) needed.add(other);
  }
  return [...needed].map(remote => [`[${remote}]`, ...(sections.get(remote) ?? []), ''].join('\n')).join('\n');
}

/** A name stands before its path or its options, as in `a:path`, `dir=a:` and `a,region=eu:`. */
const namesRemote = (text: string, name: string): boolean =>
  new RegExp(`(?:^|[\\s="'])${RegExp.escape(name)}[:,]`).test(text);

function whyMissing(name: string, configuration: string): string {
  return /^RCLONE_ENCRYPT_V\d+:/m.test(configuration) ? 'is encrypted' : `has no remote ${name}`;
}
