import { posix } from 'node:path';
import { sourceText } from '../../../core/source.ts';
import type { Template } from '../../../core/template.ts';
import { type Files, includedTasksPaths } from '../../syntax/files.ts';

/**
 * Matches a per-platform include path. It is the only templated file name whose values are known before the run: the
 * folders in `platforms`.
 */
const BY_PLATFORM = /^["']?((?:[\w.-]+\/)*platforms)\/\{\{ ?\w+\.steps ?\}\}\/([\w.-]+)["']?$/;

export interface PlatformFile {
  /** The include's file name as rendered for this platform. */
  readonly name: string;
  readonly path: string;
}

/**
 * Lists, in alphabetical order, the files that `include_tasks: platforms/{{ site.steps }}/STEP.yml` can load. Returns
 * an empty list for any other include. `from` is the including file.
 */
export function platformFiles(
  files: Files,
  { span }: Template,
  from: string,
  playbook: string,
): readonly PlatformFile[] {
  const [, written, step] = BY_PLATFORM.exec(sourceText(span)) ?? [];
  if (written === undefined || step === undefined) return [];
  const inFolder = (folder: string): readonly PlatformFile[] =>
    (files.namesIn?.(folder) ?? [])
      .map(platform => ({ name: `${written}/${platform}/${step}`, path: posix.join(folder, platform, step) }))
      .filter(({ path }) => files.get(path) !== undefined);
  const found = includedTasksPaths(from, playbook, written).map(inFolder);
  return found.find(some => some.length > 0) ?? [];
}
