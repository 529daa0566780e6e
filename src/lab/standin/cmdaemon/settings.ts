// The settings that `cmdaemon --set` changes and `--get` prints. They exist only in the stand-in, not in the real
// CMDaemon.
import type { Faults, Profile, State } from '../state.ts';

/** The values that a setting accepts. */
interface Kind<T> {
  readonly wants: string;
  /** Returns undefined if `text` is not valid. */
  parse(text: string): T | undefined;
}

interface Setting {
  readonly name: string;
  readonly wants: string;
  get(state: State): unknown;
  /** Applies the value. Returns false if `text` is not valid for this setting. */
  set(state: State, text: string): boolean;
}

const PROFILES: readonly Profile[] = ['strict', 'lax', 'silent'];

const PROFILE: Kind<Profile> = { wants: PROFILES.join(', '), parse: text => PROFILES.find(name => name === text) };
const FLAG: Kind<boolean> = { wants: 'true or false', parse: text => [true, false].find(one => String(one) === text) };
const TEXT: Kind<string> = { wants: 'a string', parse: text => text };
const AMOUNT: Kind<number> = {
  wants: 'a number, 0 or more',
  parse: text => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined),
};

const SETTINGS: readonly Setting[] = [
  field('profile', (state: State) => state, 'profile', PROFILE),
  field('scale', (state: State) => state, 'scale', AMOUNT),
  fault('notConnected', FLAG),
  fault('eventsInOutput', FLAG),
  fault('slowdown', AMOUNT),
  fault('delay', AMOUNT),
  fault('certificateNeverIssued', FLAG),
  fault('peerStaysDown', TEXT),
  fault('givesUp', FLAG),
  fault('commitLosesChange', FLAG),
  fault('collapsedRanges', FLAG),
  fault('cellWidth', AMOUNT),
  fault('noHeaders', FLAG),
  fault('otherEditor', TEXT),
];

/** Applies a `name=value` setting to `state`. Returns an error message if it is invalid. */
export function applySetting(state: State, assignment: string): string | undefined {
  const [name, ...rest] = assignment.split('=');
  const setting = SETTINGS.find(candidate => candidate.name === name);
  if (setting === undefined) return `no setting ${name}; there are ${SETTINGS.map(s => s.name).join(', ')}`;
  return setting.set(state, rest.join('=')) ? undefined : `${name} takes ${setting.wants}`;
}

/** Formats all settings, one `name=value` per line. */
export function formatSettings(state: State): string {
  return SETTINGS.map(setting => `${setting.name}=${setting.get(state)}`).join('\n');
}

/** Describes the setting that is stored as `key` in a part of the state. */
function field<T, K extends keyof T>(name: string, partOf: (state: State) => T, key: K, kind: Kind<T[K]>): Setting {
  return {
    name,
    wants: kind.wants,
    get: state => partOf(state)[key],
    set: (state, text) => {
      const value = kind.parse(text);
      if (value !== undefined) partOf(state)[key] = value;
      return value !== undefined;
    },
  };
}

function fault<K extends keyof Faults>(key: K, kind: Kind<Faults[K]>): Setting {
  return field(`fault.${key}`, state => state.faults, key, kind);
}
