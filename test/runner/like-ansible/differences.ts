// The scenes in which quorate does something else than Ansible on purpose, and the commands that it runs instead.

export const REMAINING_DIFFERENCES: Readonly<Record<string, string>> = {
  // The failure stays with the hosts that have reached the task together.
  'fails on two and run_once, in an include over each host, with serial 2':
    'one:task-one-one one:saw-c-task-one-one-0 two:task-two-two one:last-one,three one:handler ' +
    'three:task-three-three three:saw-c-task-three-three-0 three:last-one,three three:handler failed',
  // In Ansible, a skipped item replaces the registered result of the item before it.
  'an item sees the result of the last item that has run':
    'one:a-none- one:failed-a-none--0-False one:b-failed-a-none--0-False-0-True failed',
  // Ansible leaves the hosts that have not failed out of later plays, although it has rescued them, and fails.
  'a later play after a fatal failure was rescued':
    'two:task one:rescue-False two:rescue-True three:rescue-False one:always two:always three:always ' +
    'one:next two:next three:next one:later two:later three:later done',
  // A false `until` fails the task even with `retries: 0`.
  'until without retries': 'one:task failed',
};
