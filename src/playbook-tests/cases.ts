// A test can name several platforms and sizes. Each combination is a case.

import { posix } from 'node:path';
import { PLATFORM_NAMES, type PlatformName } from '../core/cluster.ts';
import { isShippedName } from '../core/commands/next-command.ts';
import type { ReleaseName } from '../lab/releases.ts';
import { supports } from '../platforms/registry.ts';
import { isPlaybookName } from '../platforms/shipped-playbooks.ts';
import { type NamedFault, namedFaults } from '../stage/named-faults.ts';
import { nodesUpTo } from '../stage/stage.ts';
import type { PlaybookTest } from './schema.ts';

export interface TestCase {
  readonly test: PlaybookTest;
  /** The name of a shipped playbook, or a path from the working directory. */
  readonly playbook: string;
  readonly platform: PlatformName;
  readonly members: number;
  /** The members and the spare hosts. */
  readonly nodes: readonly string[];
}

/** A fault of a test on one host, or on the whole cluster if `node` is empty. */
export interface GivenFault {
  readonly name: string;
  readonly fault: NamedFault;
  readonly node: string;
  /** The fault's index in `given.faults`. */
  readonly index: number;
}

export const sizesOf = ({ given }: PlaybookTest): readonly number[] => [given?.members ?? 3].flat();

export const releaseOf = ({ given }: PlaybookTest): ReleaseName => `${given?.bcm ?? 9}`;

export function faultsOf({ given }: PlaybookTest): readonly GivenFault[] {
  return (given?.faults ?? []).flatMap((written, index) =>
    Object.entries(typeof written === 'string' ? { [written]: '' } : written).flatMap(([name, nodes]) => {
      const fault = namedFaults[name];
      return fault ? [nodes].flat().map(node => ({ name, fault, node, index })) : [];
    }),
  );
}

export function platformsOf(test: PlaybookTest): readonly PlatformName[] {
  const named = test.given?.platform ?? 'bcm';
  if (named !== 'all') return [named].flat();
  const { playbook } = test.run;
  return PLATFORM_NAMES.filter(
    platform =>
      faultsOf(test).every(({ fault }) => fault.platforms.includes(platform)) &&
      (!isPlaybookName(playbook) || supports({ platform }, playbook)),
  );
}

export function playbookOf({ run: { playbook } }: PlaybookTest, file: string): string {
  if (isShippedName(playbook) || posix.isAbsolute(playbook)) return playbook;
  const path = posix.join(posix.dirname(file), playbook);
  return isShippedName(path) ? `./${path}` : path;
}

export function casesOf(test: PlaybookTest, file: string): readonly TestCase[] {
  const playbook = playbookOf(test, file);
  return platformsOf(test).flatMap(platform =>
    sizesOf(test).map(members => {
      const nodes = nodesUpTo(members + (test.given?.spare ?? 0));
      return { test, playbook, platform, members, nodes };
    }),
  );
}
