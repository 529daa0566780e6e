// The files of a new member, from those of an existing one.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { isTrue } from '../../etcd/model/new-cluster.ts';
import { type HostIdentity, hostOfUrl, memberName, type Renaming, rename, renamingOf } from './renaming.ts';
import { settingsOf, type UnitFiles, withSetting } from './unit-files.ts';

export interface Derived {
  /** Each file stands where its original does in the template's list. */
  readonly unit: UnitFiles;
  readonly renaming: Renaming;
}

/** Throws Failure `task-failed` if the files of `from` do not tell where the new member is to be reached. */
export function deriveUnit(template: UnitFiles, from: HostIdentity, to: HostIdentity): Derived {
  const original = settingsOf(template);
  const renaming = renamingOf(original, from, to);
  const files = template.files.map(file => ({
    ...file,
    path: rename(file.path, renaming),
    text: rename(file.text, renaming),
  }));
  const options = {
    name: memberName(original, renaming, to),
    ...(isTrue(original.values.get('force-new-cluster')?.value) && { 'force-new-cluster': 'false' }),
  };
  const unit = withOptions({ hostname: to.hostname, files }, options, to.node);
  const { peerUrls, clientUrls } = settingsOf(unit);
  const taken = [...original.peerUrls, ...original.clientUrls].filter(url => !isLoopback(url));
  const same = [...peerUrls, ...clientUrls].find(url => taken.includes(url));
  if (same === undefined) return { unit, renaming };
  throw new Failure('task-failed', `cannot tell which address of ${to.node} corresponds to ${same} of ${from.node}`, {
    hint: `name it in the inventory: ${to.node} etcd_address=ADDRESS`,
  });
}

const isLoopback = (url: string): boolean => ['localhost', '127.0.0.1', '::1'].includes(hostOfUrl(url));

/** Sets flags by name. Throws Failure `task-failed` for one that is written in a way that cannot be edited. */
export function withOptions(unit: UnitFiles, options: Readonly<Record<string, string>>, node: string): UnitFiles {
  return Object.entries(options).reduce((files, [name, value]) => {
    const edited = withSetting(files, name, value);
    if (edited) return edited;
    const place = settingsOf(files).values.get(name)?.file ?? posix.basename(files.files[0]?.path ?? 'the unit');
    throw new Failure('task-failed', `--${name} of etcd on ${node} cannot be set in ${place}`, {
      hint: `set it there yourself, to ${value}, and run the same command again`,
    });
  }, unit);
}
