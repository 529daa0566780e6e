// With many hosts, the log has one line for all hosts with the same result.
import { expect, onTestFinished, test, vi } from 'vitest';
import { plainView } from '../../../src/cli/output/plain.ts';
import type { RunEvent } from '../../../src/core/event.ts';
import { stampEvents, where } from '../../support/run-events.ts';

const hosts = (count: number) => Array.from({ length: count }, (_, i) => `node${String(i + 1).padStart(3, '0')}`);

function eventsOf(count: number): readonly RunEvent[] {
  const at = (host: string) => ({ ...where('look'), host, on: host });
  const ended = (host: string, i: number): RunEvent => ({
    ...{ type: 'ended', where: at(host), status: host === 'node007' ? 'failed' : 'ok', changes: [], result: {} },
    durationMs: 100 + i,
  });
  return [
    { type: 'task-started', task: 'look', name: 'look', module: 'stat', within: [], hosts: hosts(count) },
    ...hosts(count).map(ended),
    { type: 'warning', message: 'the end' },
  ];
}

function log(count: number): readonly string[] {
  let text = '';
  const view = plainView(more => {
    text += more;
  });
  for (const event of stampEvents(eventsOf(count), 0)) view.event(event);
  return text.split('\n').map(line => line.slice(9));
}

test('with more than 20 hosts, equal results share a log line, with the time of the slowest', () => {
  expect(log(200)).toEqual([
    'task        look [node001..node200]',
    'ok          node001..node006,node008..node200: look (299ms)',
    'failed      node007: look (106ms)',
    'warning     the end',
    '',
  ]);
});

test('with few hosts, each host has its own log line', () => expect(log(20)).toHaveLength(23));

test('hosts that end one after the other share a line, which is written when no more follow', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const write = vi.fn();
  const view = plainView(write);
  for (const event of stampEvents(eventsOf(200).slice(0, 7), 0)) {
    view.event(event);
    vi.advanceTimersByTime(1_000);
  }
  vi.advanceTimersByTime(2_999);
  expect(write.mock.calls.slice(1)).toEqual([[expect.stringContaining('node001..node006: look')]]);
});
