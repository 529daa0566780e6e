import { posix } from 'node:path';
import type { Template } from '../../../core/template.ts';
import { type Files, includedTasksPaths } from '../../syntax/files.ts';

/**
 * Matches a per-platform include path. It is the only templated file name whose values are known before the run: the
 * folders in `platforms`.
 */
const BY_PLATFORM = /^["']?((?:[\w.-]+\/)*platforms)\/\{\{ ?\w+\.(?:steps|platform) ?\}\}\/([\w.-]+)["']?$/;

export interface PlatformFile {
  /** What the name of the include renders to on this platform. */
  readonly name: string;
  readonly path: string;
}

/**
 * The files that `include_tasks: platforms/{{ site.steps }}/STEP.yml` can enter (copies of earlier releases have `site.platform`), in alphabetical order. Empty for any other
 * include. `from` is the file that has it.
 */
export function platformFiles(
  files: Files,
  { span }: Template,
  from: string,
  playbook: string,
): readonly PlatformFile[] {
  const [, written, step] = BY_PLATFORM.exec(span.source.text.slice(span.start, span.end)) ?? [];
  if (written === undefined || step === undefined) return [];
  const inFolder = (folder: string): readonly PlatformFile[] =>
    (files.namesIn?.(folder) ?? [])
      .map(platform => ({ name: `${written}/${platform}/${step}`, path: posix.join(folder, platform, step) }))
      .filter(({ path }) => files.get(path) !== undefined);
  const found = includedTasksPaths(from, playbook, written).map(inFolder);
  return found.find(some => some.length > 0) ?? [];
}
