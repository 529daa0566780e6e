import type { CmshQuery } from './devices.ts';
import { cleanLines } from './output.ts';

/** The file on head nodes and nodes that names the release. */
export const RELEASE_FILE = '/etc/cm-release';

const VERSION = /\bv?(\d+\.\d+(?:\.\d+)*[a-z]?)\b/;

/** Asks CMDaemon for the version, such as `11.0`. */
export const versionQuery: CmshQuery<string> = {
  commands: ['main', 'versioninfo'],
  parse: stdout => {
    const line = cleanLines(stdout).find(text => /^\s*cluster manager\b/i.test(text));
    return VERSION.exec(line ?? '')?.[1];
  },
};

/** Extracts the BCM version from the contents of `RELEASE_FILE`. */
export const versionInRelease = (text: string): string | undefined => VERSION.exec(text)?.[1];
