// The scenes in which quorate does something else than Ansible on purpose, and the commands that it runs instead.

const LATER = 'one:later two:later three:later done';
const THIRD_BATCH = 'three:change three:next three:first';
const FIRST_BATCH_ENDS = 'one:last-one,two,three two:last-one,two,three one:handler';

/** These differences hold with either setting of `semantics`. */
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
};

/** These follow from the table of the two meanings. */
export const OWN_MEANINGS: Readonly<Record<string, string>> = {
  // A notified handler always runs.
  "end_host if inventory_hostname == 'one', in batches": `one:change two:change two:next one:first two:first ${THIRD_BATCH} ${LATER}`,
  "end_host if inventory_hostname == 'two', in batches": `one:change two:change one:next one:first two:first ${THIRD_BATCH} ${LATER}`,
  "end_batch if inventory_hostname == 'one', in batches": `one:change two:change one:first two:first ${THIRD_BATCH} ${LATER}`,
  "end_play if inventory_hostname == 'one', in batches": `one:change two:change one:first two:first ${LATER}`,
  'a flush with a condition':
    'one:change two:change three:change one:first two:first three:first one:next two:next three:next done',

  // `run_once` runs once for all batches, and once for each item of an include.
  'a fact with run_once in a looped include, in batches':
    'one:a-one two:a-one one:b-one two:b-one three:a-one three:b-one done',
  'run_once, in a play, with serial 2':
    `one:task-one- one:saw-c-task-one--0 two:saw-c-task-one--0 ${FIRST_BATCH_ENDS} ` +
    'three:saw-c-task-one--0 three:last-one,two,three done',
  'run_once, in a looped role, with serial 2':
    'one:task-one-a one:saw-c-task-one-a-0 two:saw-c-task-one-a-0 one:task-one-b one:saw-c-task-one-b-0 ' +
    `two:saw-c-task-one-b-0 ${FIRST_BATCH_ENDS} ` +
    'three:saw-c-task-one-a-0 three:saw-c-task-one-b-0 three:last-one,two,three done',

  // Retries and loops.
  'until runs out, and the result counts the retries': 'one:task one:task one:task one:3-True done',
  'until without retries': 'one:task failed',
  'an item sees the result of the last item that has run': 'one:a-none- one:failed-none- one:b-none- failed',
  'a loop stops at the first item that makes a change': 'one:a one:b one:c done',
};
