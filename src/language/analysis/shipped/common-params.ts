import { posix } from 'node:path';
import type { Span } from '../../../core/source.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import { type Entry, entriesIn } from '../../syntax/document.ts';
import type { Files } from '../../syntax/files.ts';
import type { PlaySyntax } from '../../syntax/tree.ts';
import type { Analysis } from '../analysis.ts';
import type { Param } from '../checked-play.ts';
import { analyzeParams } from '../params.ts';

/** The input that chooses the cluster of the whole run, so no task needs to use it. */
export const CLUSTER_PARAM = 'etcd_cluster';

/** The declarations of the inputs that the shipped playbooks share. */
export function commonDeclarations(files: Files): readonly Entry[] {
  if (files.shipped === undefined) return [];
  return entriesIn(files.get(posix.join(files.shipped, 'common/params.yml'))?.node);
}

/** Returns a play's own params, followed by the ones that it lists in `common_params`. */
export function paramsOfPlay(analysis: Analysis, { map, values }: PlaySyntax, used: Set<string>): readonly Param[] {
  const own = values.params ? analyzeParams(analysis, values.params, used) : [];
  if (!values.common_params) return own;
  const declarations = commonDeclarations(analysis.files);
  const taken = new Set(own.map(({ name }) => name));
  const entries = values.common_params.flatMap(({ value: name, span }): readonly Entry[] => {
    const declared = declarations.find(({ key }) => key === name);
    if (!declared) return reportUnknown(analysis, name, span, declarations);
    if (taken.has(name)) {
      analysis.error('invalid-value', span, `the play declares \`${name}\` twice`, { hint: 'remove it here' });
      return [];
    }
    taken.add(name);
    return [{ ...declared, keySpan: span }];
  });
  return [...own, ...analyzeParams(analysis, { kind: 'map', span: map.span, entries }, used)];
}

function reportUnknown(analysis: Analysis, name: string, span: Span, declarations: readonly Entry[]): readonly never[] {
  const known = declarations.map(({ key }) => key);
  const hint = nearMiss(name, known) ?? `there are ${known.join(', ')}; declare any other input in \`params\``;
  analysis.error('unknown-input', span, `there is no common input \`${name}\``, { hint });
  return [];
}
