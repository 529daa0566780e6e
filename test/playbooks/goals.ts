// Every shipped playbook that changes something ends by checking its goal.
import { expect } from 'vitest';
import type { StampedEvent } from '../../src/core/event.ts';

export const CHANGE_NOTHING = ['preflight', 'verify', 'test-restore'];

/** The module that proves the goal, for the playbooks whose goal `etcd_postconditions` cannot see. */
const PROVEN_BY: Readonly<Record<string, string>> = {
  'restart-api-server': 'api_server_status',
  'start-api-servers': 'api_server_status',
  'update-api-servers': 'api_server_status',
  'raise-quota': 'etcd_space',
  'set-options': 'etcd_settings',
  'renew-certificate': 'etcd_served_certificates',
  'rotate-authority': 'etcd_authority_check',
  'schedule-snapshots': 'systemd_service',
  // This module ends by reading the keys back.
  'restore-keys': 'etcd_restore_keys',
  // These modules end by verifying the files that they have made.
  snapshot: 'etcd_snapshots',
  'snapshot-without-quorum': 'etcd_snapshot',
  // This module reads BCM's settings back.
  'protect-data': 'etcd_data_protection',
  'stop-old-members': 'etcd_save_data',
};

/** A command announces a change before it is known whether it makes one. */
const isChange = (event: StampedEvent, _: number, all: readonly StampedEvent[]): boolean =>
  event.type === 'changing' &&
  all.some(end => end.type === 'ended' && end.status === 'changed' && end.where.task === event.where.task);

export function expectGoalChecked(playbook: string, events: readonly StampedEvent[]): void {
  const afterwards = events.slice(Math.max(0, events.findLastIndex(isChange)));
  const modules = afterwards.flatMap(event =>
    event.type === 'ended' && ['ok', 'changed'].includes(event.status) ? [event.where.module] : [],
  );
  expect(modules, 'the modules after the last change').toContain(PROVEN_BY[playbook] ?? 'etcd_postconditions');
}
