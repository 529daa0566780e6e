// Finds the names that a site has given to its objects in BCM, so that the report can replace them.
import { problemIn } from '../platforms/bcm/output.ts';
import type { Exchange } from './transcript.ts';

/** The words of cmsh itself, apart from those that are standard everywhere. */
const CMSH_WORDS: ReadonlySet<string> = new Set(
  `alias always and auto bmc bond bridge category closed committed configurationoverlay configurationoverlays down
  ethernetswitch existing find for full get headnode installer installing list login main monitoring nosync not overlay
  physical physicalnode prov provisioning removed role skip start storage successfully switch tunnel unable unknown
  virtualnode vlan`.split(/\s+/),
);

/** These answers have only words of BCM. */
const WITHOUT_NAMES = /^versioninfo$/m;

/**
 * The answers of cmsh consist of names and a few words of its own, so every other word counts as a name. A comment counts
 * as a whole. Error messages are the reason for the report, and repeat only names that a command has used.
 */
export function objectNamesIn(exchanges: readonly Exchange[]): readonly string[] {
  return exchanges.flatMap(({ script, stdout }) => {
    const used = script.match(/(?<=^use "?)[^"\n]+|(?<=^foreach -e )\S+/gm) ?? [];
    const lines = WITHOUT_NAMES.test(script) ? [] : stdout.split('\n');
    const answer = lines.filter(line => !problemIn({ code: 0, stdout: line, stderr: '' })).join('\n');
    const found = answer.match(/(?<=#).+|(?<=\[ +\w+ +\] ).+|[\p{L}\d_-]+/gu) ?? [];
    return [...used, ...found]
      .map(name => name.trim())
      .filter(name => !name.startsWith('--') && !CMSH_WORDS.has(name.toLowerCase()));
  });
}
