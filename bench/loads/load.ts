// A load is a small project that Ansible and quorate both run.

/** The files of a project by their paths. `site.yml` is its playbook, and `hosts` extends the inventory. */
export type Files = Readonly<Record<string, string>>;

export interface Load {
  /** The title for this size, such as "20 × lineinfile". */
  title(size: string): string;
  /** The usual size. */
  readonly size: number;
  files(size: number): Files;
  readonly options?: readonly string[];
  /** A shell command that removes from a host what a run has left. Without one, every timed run finds its work done. */
  readonly reset?: string;
}

export const times = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n + 1));

export const play = (tasks: readonly object[]): Files => ({
  'site.yml': JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }], undefined, 1),
});
