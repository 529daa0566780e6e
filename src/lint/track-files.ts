import { posix } from 'node:path';
import type { FileLoader, Files } from '../language/syntax/files.ts';

interface TrackedFiles {
  readonly files: Files;
  /** The files that were analyzed and not only skimmed, so that they need no check of their own. */
  readonly entered: ReadonlySet<string>;
}

/** Records which files the check of `path` reads. `onFile` is called once for each further file that exists. */
export function trackFiles(loader: FileLoader, path: string, onFile?: () => void): TrackedFiles {
  const read = new Set([posix.normalize(path)]);
  const entered = new Set(read);
  const view = (isEntered: boolean): Files => {
    const seen = new Set<string>();
    const record = <T>(file: string, content: T | undefined): T | undefined => {
      if (seen.has(file)) return content;
      seen.add(file);
      const name = posix.normalize(file);
      if (content !== undefined && !read.has(name)) onFile?.();
      read.add(name);
      if (isEntered) entered.add(name);
      return content;
    };
    return {
      rolesPath: loader.rolesPath,
      galaxyFiles: loader.galaxyFiles,
      shipped: loader.shipped,
      knowsPlugin: loader.knowsPlugin,
      namesIn: folder => loader.namesIn(folder),
      get: file => record(file, loader.get(file)),
      text: file => record(file, loader.text(file)),
    };
  };
  return { files: { ...view(true), skimmed: view(false) }, entered };
}
