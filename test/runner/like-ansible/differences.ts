// The scenes in which quorate does something else than Ansible on purpose, and the commands that it runs instead.

const FORCED_HANDLERS = 'fails on two and any_errors_fatal, in a block before a flush, with force_handlers';

export const REMAINING_DIFFERENCES: Readonly<Record<string, string>> = {
  // ansible-core 2.14 overlooks `run_once` on this handler.
  'a handler with run_once': 'two:change three:change two:first done',
  // ansible-core 2.14 overlooks `force_handlers` after `any_errors_fatal`.
  [FORCED_HANDLERS]: 'one:task-one- two:task-two- three:task-three- one:handler three:handler failed',
  // The failure stays with the hosts that have reached the task together.
  'fails on two and run_once, in an include over each host, with serial 2':
    'one:task-one-one one:saw-c-task-one-one-0 two:task-two-two one:last-one,three one:handler ' +
    'three:task-three-three three:saw-c-task-three-three-0 three:last-one,three three:handler failed',
  // A false `until` fails the task even with `retries: 0`.
  'until without retries': 'one:task failed',
};

/** The scenes in which ansible-core 2.20 runs other commands than 2.14, whose runs are in ansible.json. */
export const UNDER_2_20: Readonly<Record<string, string>> = {
  'a handler with run_once': REMAINING_DIFFERENCES['a handler with run_once'],
  [FORCED_HANDLERS]: REMAINING_DIFFERENCES[FORCED_HANDLERS],
  // A skipped item replaces the registered result of the item before it.
  'an item sees the result of the last item that has run':
    'one:a-none- one:failed-none-False one:b-failed-none-False-0-True failed',
};
