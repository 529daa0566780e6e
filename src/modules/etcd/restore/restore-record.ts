// The record that a restore leaves beside the snapshots, so that a later run can finish or undo it. Format 1 had no
// `format` field, only `cluster_id`, `snapshot`, `sha256`, `nodes` and `fenced`. Before the data were restored, it had
// only `fenced`.

import type { Advice } from '../../../core/commands/advice.ts';
import { Failure } from '../../../core/failure.ts';
import { type Static, Type } from '../../../core/schema.ts';
import { isRecord, parseJson } from '../../../core/value.ts';
import { stringList } from '../../common/common-params.ts';

export const RECORD_FORMAT = 2;

export const recordSchema = Type.Object({
  format: Type.Integer(),
  cluster_id: Type.String({ description: 'The ID of the restored cluster, in hex; empty if there was no restore.' }),
  snapshot: Type.String(),
  sha256: Type.String(),
  nodes: stringList('The nodes of the restored cluster.'),
  fenced: stringList('Nodes of old members that must not run with their old data again.'),
  started_at: Type.String({ description: 'In ISO 8601; empty if unknown.' }),
  finished: Type.Boolean({ description: 'False from the first change until the API servers run again.' }),
  revision: Type.Integer({ description: 'The last known revision of the restored cluster; 0 if unknown.' }),
  bumped: Type.Boolean({ description: 'Whether the revision was raised above that of the old cluster.' }),
  categories: stringList('The categories of the overlay before it was emptied.'),
  all_head_nodes: Type.Boolean({ description: 'Whether the overlay applied to all head nodes before.' }),
  old_nodes: stringList('The nodes on which BCM ran etcd before.'),
  bound_nodes: stringList('Those of `old_nodes` that the overlay did not name.'),
});

export type RestoreRecord = Static<typeof recordSchema>;

/**
 * Parses a record of any format. An empty string means that there was no restore. Throws Failure `task-failed` if the
 * record is damaged or from a later version.
 */
export function parseRecord(text: string, path: string): RestoreRecord {
  const fields = parseJson(text.trim() || '{}');
  const unusable = (why: string, advice: Advice) => new Failure('task-failed', `${path} ${why}`, advice);
  if (!isRecord(fields))
    throw unusable('is not the record of a restore', {
      choices: [{ purpose: 'Move it away', command: `mv ${path} ${path}.damaged` }],
    });
  const format = fields.format ?? 1;
  if (format !== 1 && format !== RECORD_FORMAT)
    throw unusable(`has format ${format}, which a later quorate wrote`, { note: 'use that version of quorate' });
  const string = (name: string): string => String(fields[name] ?? '');
  const list = (name: string): string[] => [fields[name] ?? []].flat().map(String);
  return {
    format: RECORD_FORMAT,
    cluster_id: string('cluster_id'),
    snapshot: string('snapshot'),
    sha256: string('sha256'),
    nodes: list('nodes'),
    fenced: list('fenced'),
    started_at: string('started_at'),
    finished: fields.finished !== false,
    revision: Number(fields.revision) || 0,
    bumped: fields.bumped === true,
    categories: list('categories'),
    all_head_nodes: fields.all_head_nodes === true,
    old_nodes: list('old_nodes'),
    bound_nodes: list('bound_nodes'),
  };
}

export const refillSchema = Type.Object(
  {
    nodes_present: Type.Array(Type.String()),
    categories: Type.Optional(Type.Array(Type.String())),
    all_head_nodes: Type.Optional(Type.Boolean()),
  },
  { description: 'The settings of `cmsh_overlay` with which the emptied overlay starts etcd on `nodes`.' },
);

/**
 * Returns the settings that refill the emptied overlay. Its categories and head nodes are restored only if that would
 * not start an excluded old member. Otherwise the nodes are listed by name.
 */
export function refillOverlay(record: RestoreRecord, nodes: readonly string[]): Static<typeof refillSchema> {
  const { finished, categories, all_head_nodes, old_nodes, bound_nodes } = record;
  const wasBound = !finished && (categories.length > 0 || all_head_nodes);
  if (!wasBound || old_nodes.some(node => !nodes.includes(node))) return { nodes_present: [...nodes] };
  return { categories, all_head_nodes, nodes_present: nodes.filter(node => !bound_nodes.includes(node)) };
}
