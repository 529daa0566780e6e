// CMDaemon's in-memory record of a node.
import type { NewEvent } from '../events.ts';
import type { Inspection, ManagedNode } from './managed-node.ts';

/** The scheduled action or condition that a node is waiting for. CMDaemon leaves the node alone until then. */
type Pending = 'stop' | 'gain' | 'restart' | 'retry' | 'held down' | 'given up';

export interface NodeRecord {
  readonly node: ManagedNode;
  up: boolean;
  /** True once etcd has been started on the node for its current role. */
  hasRole: boolean;
  /** The contents of the node's etcd.service. */
  unit: string | undefined;
  certificate: boolean;
  pending: Pending | undefined;
  /** Incremented to cancel the actions scheduled for the node so far. */
  generation: number;
  attempts: number;
  /** The number of consecutive reports that etcd is stopped. */
  stoppedHeard: number;
  /** True if etcd was last reported to run although CMDaemon had not started it. */
  isStartedByHand?: boolean;
}

/** Cancels the node's scheduled actions and records the next pending one. */
export function renew(record: NodeRecord, pending: Pending): NodeRecord {
  record.generation += 1;
  record.pending = pending;
  return record;
}

/** Creates the record of a node that has not been inspected yet. */
export function newRecord(node: ManagedNode): NodeRecord {
  return {
    node,
    up: false,
    hasRole: false,
    unit: undefined,
    certificate: false,
    pending: undefined,
    generation: 0,
    attempts: 0,
    stoppedHeard: 0,
  };
}

/** Converts an inspection into fields of the node's record. */
export function fieldsFromInspection({ unit, running, certificate }: Inspection): Partial<NodeRecord> {
  return {
    unit,
    certificate,
    hasRole: running && unit !== undefined,
    pending: undefined,
    attempts: 0,
    stoppedHeard: 0,
  };
}

/** Returns the events that CMDaemon logs when etcd exits by itself or fails to start. */
export function diedEvents(host: string): NewEvent[] {
  return [
    { level: 'warning', host, text: 'Service etcd died' },
    { level: 'notice', host, text: 'Service etcd was not restarted' },
  ];
}

export function stoppedEvent(host: string): NewEvent {
  return { level: 'notice', host, text: 'Service etcd was stopped' };
}

export function apiServerEvent(headNode: string): NewEvent {
  return { level: 'notice', host: headNode, text: 'Service kube-apiserver was restarted' };
}
