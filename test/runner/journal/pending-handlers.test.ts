import { describe, expect, test } from 'vitest';
import type { StampedEvent, Status } from '../../../src/core/event.ts';
import { handlersOf } from '../../../src/runner/journal/pending-handlers.ts';

/**
 * `t@a changed > h,g`: a task ended on host a and notified handlers. `(h)@a ok`: a handler ended. `(h)@a ok #1`: an item of its loop.
 */
function eventsIn(text: string): readonly StampedEvent[] {
  return text.split('; ').flatMap((part, i): StampedEvent[] => {
    const [, name = '', host = '', status = '', item, notified] =
      /^(\S+)@(\S+) (\w+)(?: #(\d))?(?: > (\S+))?$/.exec(part) ?? [];
    const handler = name.startsWith('(');
    const plain = name.replace(/[()]/g, '');
    const stamp = { sequence: i + 1, atMs: 0 };
    const where = { task: name, name: plain, module: 'm', host, on: host, within: [], ...(item ? { item } : {}) };
    const started = { type: 'task-started', task: name, name: plain, module: 'm', within: [], hosts: [host] } as const;
    return [
      { ...started, ...(handler ? { handler } : {}), ...stamp },
      {
        type: 'ended',
        where,
        status: status as Status,
        durationMs: 0,
        changes: [],
        result: {},
        ...(notified ? { notified: notified.split(',') } : {}),
        ...stamp,
      },
    ];
  });
}

describe('handlers that a run was still to do', () => {
  test.each([
    ['none, where none was notified', 't@a changed; u@a failed', []],
    ['one that was notified before a failure', 't@a changed > h; u@a failed', ['h@a']],
    ['none, where it was done', 't@a changed > h; (h)@a changed', []],
    ['none, where its condition left it out', 't@a changed > h; (h)@a skipped', []],
    ['one that failed', 't@a changed > h; (h)@a failed', ['h@a']],
    ['one that was stopped', 't@a changed > h; (h)@a stopped', ['h@a']],
    ['those of the hosts that failed', 't@a changed > h; t@b changed > h; (h)@b ok', ['h@a']],
    ['one that was notified again after it was done', 't@a changed > h; (h)@a ok; u@a changed > h', ['h@a']],
    ['one that another handler notified', 't@a changed > h; (h)@a changed > g', ['g@a']],
    ['one of whose loop only an item was done', 't@a changed > h; (h)@a changed #1', ['h@a']],
    ['one that a task of the same name did not do', 't@a changed > h; h@a ok', ['h@a']],
  ])('%s', (_, text, wanted) => {
    expect(handlersOf(eventsIn(text)).pending.map(({ handler, host }) => `${handler}@${host}`)).toEqual(wanted);
  });
});
