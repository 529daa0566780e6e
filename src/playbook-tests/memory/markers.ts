// The modules of a tested playbook talk to `hosts.ts` through marked commands. That way one plan can serve many trials,
// and an unreachable host does not answer.
import type { Host, Probe, RunOptions } from '../../core/host.ts';
import type { TestedProbe } from '../../etcd/client/tested-probe.ts';
import type { WrittenStub } from '../schema.ts';

/** Precedes a command that the playbook's author has written. */
export const TYPED = '(typed)';
/** Precedes the name of a module, to get its answer. The input is the task's parameters, and the output the result. */
export const ANSWERED = '(answered)';
/** Like `ANSWERED`, but it uses no answer. Its exit status is 0 if the test has one for the task. */
export const IS_ANSWERED = '(is answered)';
/** Like `ANSWERED`, but for a check mode. The output is empty unless the answer always says `changed: false`. */
export const FORESEEN = '(foreseen)';

/**
 * The variable that marks a command which a built-in module has made up. Its value is the answer to suggest if the model
 * lacks the command, because nobody should have to answer a command that they never wrote.
 */
export const MADE_UP = 'QUORATE_TEST_ANSWER';

/** Says how to mark a command. */
export type Marking = (
  argv: readonly string[],
  isRead: boolean,
) => { isTyped: boolean; suggestion?: WrittenStub | undefined };

function marked(marking: Marking, argv: readonly string[], options: RunOptions, isRead: boolean) {
  const { isTyped, suggestion } = marking(argv, isRead);
  const variables = suggestion && { environment: { ...options.environment, [MADE_UP]: JSON.stringify(suggestion) } };
  return { argv: isTyped ? [TYPED, ...argv] : argv, options: { ...options, ...variables } };
}

export function markedProbe(probe: Probe, marking: Marking): TestedProbe {
  return {
    ...probe,
    unmarked: probe,
    read(command) {
      const { argv, options } = marked(marking, command.argv, command, true);
      return probe.read({ ...command, ...options, argv });
    },
    peer: (...peer) => markedProbe(probe.peer(...peer), marking),
  };
}

export function markedHost(host: Host, marking: Marking): Host & TestedProbe {
  return {
    ...host,
    unmarked: host,
    read: markedProbe(host, marking).read,
    run(words, given = {}) {
      const { argv, options } = marked(marking, words, given, false);
      return host.run(argv, options);
    },
    peer: (...peer) => markedHost(host.peer(...peer), marking),
  };
}
