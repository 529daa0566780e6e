import { describe, expect, test } from 'vitest';
import type { StampedEvent, Status } from '../../../src/core/event.ts';
import { HandlerLog } from '../../../src/runner/journal/pending-handlers.ts';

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

describe('the pending handlers of a recorded run', () => {
  test.each([
    ['are empty if none was notified', 't@a changed; u@a failed', []],
    ['include one that was notified before a failure', 't@a changed > h; u@a failed', ['h@a']],
    ['exclude one that has run', 't@a changed > h; (h)@a changed', []],
    ['exclude one that its condition skipped', 't@a changed > h; (h)@a skipped', []],
    ['include one that failed', 't@a changed > h; (h)@a failed', ['h@a']],
    ['include one that was interrupted', 't@a changed > h; (h)@a stopped', ['h@a']],
    ['include those of failed hosts', 't@a changed > h; t@b changed > h; (h)@b ok', ['h@a']],
    ['include one that was notified again after it ran', 't@a changed > h; (h)@a ok; u@a changed > h', ['h@a']],
    ['include one that another handler notified', 't@a changed > h; (h)@a changed > g', ['g@a']],
    ['include one whose loop finished only one item', 't@a changed > h; (h)@a changed #1', ['h@a']],
    ['include one even if a task of the same name has run', 't@a changed > h; h@a ok', ['h@a']],
  ])('%s', (_, text, wanted) => {
    expect(HandlerLog.of(eventsIn(text)).pending.map(({ handler, host }) => `${handler}@${host}`)).toEqual(wanted);
  });
});
