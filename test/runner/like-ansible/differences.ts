// The scenes in which quorate does something else than Ansible on purpose, and the commands that it runs instead.

export const REMAINING_DIFFERENCES: Readonly<Record<string, string>> = {
  // ansible-core 2.14 overlooks `run_once` on this handler.
  'a handler with run_once': 'two:change three:change two:first done',
  // ansible-core 2.14 overlooks `force_handlers` after `any_errors_fatal`.
  'fails on two and any_errors_fatal, in a block before a flush, with force_handlers':
    'one:task-one- two:task-two- three:task-three- one:handler three:handler failed',
  // The failure stays with the hosts that have reached the task together.
  'fails on two and run_once, in an include over each host, with serial 2':
    'one:task-one-one one:saw-c-task-one-one-0 two:task-two-two one:last-one,three one:handler ' +
    'three:task-three-three three:saw-c-task-three-three-0 three:last-one,three three:handler failed',
  // A false `until` fails the task even with `retries: 0`.
  'until without retries': 'one:task failed',
};
