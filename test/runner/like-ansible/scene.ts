export type Yaml = Readonly<Record<string, unknown>>;

/** A playbook for the hosts one, two and three. It uses only the programs of `../meaning/trial.ts`. */
export interface Scene {
  readonly name: string;
  readonly plays: readonly Yaml[];
  /** The files that it includes. */
  readonly files?: Yaml;
  /** True if only each host's own order counts. */
  readonly isUnordered?: boolean;
}

/** A task that leaves a word in the list of commands. `raw` spares Ansible the start of Python. */
export const say = (word: string, keywords: Yaml = {}): Yaml => ({ raw: `/opt/change ${word}`, ...keywords });

/** Like `say`, but the command fails. */
export const fail = (word: string, keywords: Yaml = {}): Yaml => ({ raw: `/opt/broken ${word}`, ...keywords });

export const handler = (name: string, keywords: Yaml = {}): Yaml => say(name, { name, ...keywords });

export function filesOf({ plays, files }: Scene): Yaml {
  return { 'site.yml': plays.map(play => ({ hosts: 'all', gather_facts: false, ...play })), ...files };
}

/** Describes a run in a line: each command as `HOST:WORD`, and whether the run has succeeded. */
export function describeRun(commands: readonly (readonly string[])[], hasSucceeded: boolean): string {
  const words = commands.map(([host, , word]) => `${host}:${word.replaceAll('value-', '')}`);
  return [...words, hasSucceeded ? 'done' : 'failed'].join(' ');
}

/** Splits the description of a run into its words, which are sorted by host if the scene is unordered. */
export function comparable({ isUnordered }: Scene, run: string): readonly string[] {
  const hostOf = (word: string): string => word.split(':')[0];
  return isUnordered ? run.split(' ').toSorted((a, b) => hostOf(a).localeCompare(hostOf(b))) : run.split(' ');
}
