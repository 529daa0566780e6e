import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../../../src/memory-cluster/cluster.ts';
import { type Project, projectOn, type Typed } from '../../../support/memory-cluster/command-line.ts';

export const RUN = 'run site.yml -i hosts.ini';

/** A task that fails until `repair` is called. */
export const GATE = '{ name: Gate, command: cat /etc/open, changed_when: false }';

/** A command that must run only once. */
export const announce = (word: string, keywords = ''): string =>
  `{ name: Announce ${word.split('-')[0]}, command: "wall ${word}", ${keywords} }`;

export const playOn = (hosts: string, tasks: readonly string[], keywords = ''): string =>
  `- { hosts: "${hosts}", gather_facts: false, tasks: [${tasks.join(', ')}], ${keywords} }\n`;

/** Returns the words that a process has announced. */
export const announced = ({ commands }: Typed): readonly string[] =>
  commands.flatMap(command => /: wall (.*)/.exec(command)?.[1] ?? []);

interface Staged extends Project {
  readonly cluster: MemoryCluster;
  repair(): void;
}

export async function projectWith(
  playbook: string,
  files: Readonly<Record<string, string>> = {},
  options: Partial<ClusterOptions> = {},
): Promise<Staged> {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3, ...options });
  const repair = (): void => {
    for (const { disk } of cluster.nodes) disk.writeText('/etc/open', '');
  };
  return { ...(await projectOn(cluster, { 'site.yml': playbook, ...files })), cluster, repair };
}

/** Returns the resumes that a process has printed, without the word `quorate`. */
export const printedResumes = ({ said }: Typed): readonly string[] =>
  [...said.matchAll(/^ +\S+ quorate (resume .*)$/gm)].map(([, line]) => line);

/** Returns the options of these resumes. */
export const printedOptions = (typed: Typed): readonly string[] =>
  printedResumes(typed).map(line => line.replace(/^resume \S+ ?/, ''));
