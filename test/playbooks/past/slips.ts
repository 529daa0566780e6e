// A procedure is a list of commands that a person types. A slip is an operator's mistake, which changes that list.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { Refused } from '../../../src/stage/by-hand.ts';
import type { Inputs } from '../../../src/stage/stage.ts';
import type { Stage } from '../../support/stage/stage.ts';

export interface Scene {
  readonly stage: Stage;
  readonly cluster: MemoryCluster;
}

export interface Command<On> {
  /** Unique within its procedure, such as `6.2 for node003`. */
  readonly name: string;
  readonly node: string;
  /** The mistakes that can be made within the command, such as `forget --learner`. */
  readonly possible?: readonly string[];
  readonly mistakes?: readonly string[];
  type(on: On, node: string, mistakes: readonly string[]): Promise<unknown>;
}

/** The playbook that does what a procedure does by hand, and the state in which both should end. */
export interface Intention {
  readonly playbook: string;
  readonly inputs: Inputs;
  readonly voters?: readonly string[];
  readonly gone?: readonly string[];
}

export interface Procedure<On = Scene> {
  readonly name: string;
  readonly platform: 'bcm' | 'systemd';
  readonly voters: number;
  /** The node whose disk has failed before the procedure begins. */
  readonly failed?: string;
  readonly commands: readonly Command<On>[];
  readonly intention: Intention;
}

export interface Slip {
  readonly name: string;
  apply<On>(commands: readonly Command<On>[]): readonly Command<On>[];
}

/** A spare node that no procedure is about. */
const BYSTANDER = 'node005';

/** Makes a slip at the named command. It has no effect if an earlier slip has dropped that command. */
function slipAt(
  { name: commandName }: Command<never>,
  name: string,
  replace: <On>(command: Command<On>, rest: readonly Command<On>[]) => readonly Command<On>[],
): Slip {
  return {
    name,
    apply(commands) {
      const at = commands.findIndex(command => command.name === commandName);
      const command = commands[at];
      return command ? [...commands.slice(0, at), ...replace(command, commands.slice(at + 1))] : commands;
    },
  };
}

/** Returns every single slip. To stop after the last command is to type the procedure as it is written. */
export function slipsOf({ commands, voters }: Procedure<never>): readonly Slip[] {
  return commands.flatMap((command, at) => {
    const { name, node, possible = [] } = command;
    const otherMember = ['node001', 'node002'].slice(0, voters).filter(member => member !== node);
    const swap = slipAt(command, `swap ${name} with the next`, (one, rest) => [
      ...rest.slice(0, 1),
      one,
      ...rest.slice(1),
    ]);
    return [
      slipAt(command, `stop after ${name}`, one => [one]),
      slipAt(command, `skip ${name}`, (_, rest) => rest),
      ...(at + 1 < commands.length ? [swap] : []),
      ...[BYSTANDER, ...otherMember.slice(0, 1)].map(wrong =>
        slipAt(command, `name ${wrong} in ${name}`, (one, rest) => [{ ...one, node: wrong }, ...rest]),
      ),
      ...possible.map(mistake =>
        slipAt(command, `${mistake} in ${name}`, (one, rest) => [
          { ...one, mistakes: [...(one.mistakes ?? []), mistake] },
          ...rest,
        ]),
      ),
    ];
  });
}

/** Types the commands with the slips. A command that fails is passed over, as by somebody who does not read its answer. */
export async function typeWithSlips<On>(
  on: On,
  { commands }: Procedure<On>,
  slips: readonly Slip[],
  afterEach: () => Promise<void>,
): Promise<void> {
  for (const { type, node, mistakes = [] } of slips.reduce((typed, slip) => slip.apply(typed), commands)) {
    await type(on, node, mistakes).catch((error: unknown) => {
      if (!(error instanceof Refused)) throw error;
    });
    await afterEach();
  }
}
