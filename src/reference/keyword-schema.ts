// The JSON Schemas of the values that keywords accept.
import { MEMBERS_GROUP } from '../core/cluster.ts';
import { risks } from '../core/risk-names.ts';
import type { Json } from '../core/value.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import {
  becomeMethods,
  connectionTypes,
  hostOrders,
  type Keywords,
  metaActions,
  type Shape,
  strategies,
  withoutEffect,
} from '../language/syntax/keywords.ts';
import { orExpression, ref } from './module-schema.ts';

const identifier: Schema = { type: 'string', pattern: '^[A-Za-z_][A-Za-z0-9_]*$' };

/** An author who writes `voter-down` almost always means `voters-down`. */
const offeredRisks = Object.keys(risks).filter(name => name !== 'voter-down');

/** Any other name stays valid, because a playbook with it still runs, but editors warn of it. */
const risk = {
  anyOf: [{ enum: offeredRisks }, ref('scalar')],
  if: { pattern: `^(${offeredRisks.join('|')}|[, ])+$`, type: 'string' },
  else: {
    deprecated: true,
    deprecationMessage: 'This is probably not the risk that you mean. To list them: quorate doc risks',
  },
};

/** The schema that an editor uses for each shape of value. */
export const shapes: Readonly<Record<Shape, Schema>> = {
  text: { type: 'string' },
  label: { type: ['string', 'number', 'boolean'] },
  identifier,
  'identifier-or-expression': orExpression(identifier),
  boolean: { type: 'boolean' },
  'boolean-or-expression': orExpression({ type: 'boolean' }),
  'cautious-boolean': orExpression({ type: 'boolean' }),
  seconds: orExpression({ type: 'number', minimum: 0 }),
  percentage: orExpression({ type: 'number', minimum: 0, maximum: 100 }),
  serial: { type: ['integer', 'string', 'array'], items: { type: ['integer', 'string'] } },
  order: { enum: hostOrders },
  count: orExpression({ type: 'integer', minimum: 0 }),
  conditions: { type: ['string', 'boolean', 'array'], items: { type: ['string', 'boolean'] } },
  template: {},
  risks: { anyOf: [risk, { type: 'array', items: risk }] },
  tags: { type: ['string', 'array'], items: { type: 'string' } },
  vars: { type: 'object', propertyNames: { pattern: '^[A-Za-z_][A-Za-z0-9_]*$' } },
  'vars-files': { type: ['string', 'array'], items: { type: ['string', 'array'], items: { type: 'string' } } },
  params: { type: 'object', additionalProperties: { $ref: '#/$defs/param' } },
  'vars-prompt': { type: 'array', items: { $ref: '#/$defs/varsPrompt' } },
  hosts: { type: ['string', 'array'], items: { type: 'string' } },
  texts: { type: ['string', 'array'], items: { type: 'string' } },
  topics: { type: ['string', 'array'], items: { type: 'string' } },
  notify: { type: ['string', 'array'], items: { type: 'string' } },
  meta: { enum: metaActions },
  handlers: { type: 'array', items: { $ref: '#/$defs/step' } },
  steps: { type: 'array', items: { $ref: '#/$defs/step' } },
  loop: orExpression({ type: 'array' }),
  'loop-control': { $ref: '#/$defs/loopControl' },
  'become-method': { enum: becomeMethods },
  args: { type: 'object' },
  strategy: orExpression({ enum: strategies }),
  roles: { type: 'array', items: { anyOf: [{ $ref: '#/$defs/roleEntry' }, { type: 'string' }] } },
  role: { $ref: '#/$defs/roleFile' },
  'included-role': { $ref: '#/$defs/includedRole' },
  apply: { $ref: '#/$defs/apply' },
  connection: { enum: connectionTypes },
  'module-defaults': { type: 'object', additionalProperties: { type: ['object', 'null'] } },
  environment: orExpression({ type: ['object', 'array'] }),
  include: { anyOf: [{ $ref: '#/$defs/importedFile' }, { type: 'string' }] },
  included: { anyOf: [{ $ref: '#/$defs/includedFile' }, { type: 'string' }] },
};

export const text: Schema = { type: 'string' };
const otherBooleans: readonly Schema[] = [ref('booleanText'), { type: 'integer', minimum: 0, maximum: 1 }];
const scalars: Schema = { type: 'array', items: ref('scalar') };

/**
 * Additional forms that the language accepts, mostly for compatibility with Ansible. The reference does not list them.
 */
const alsoAccepted: Partial<Readonly<Record<Shape, readonly Schema[]>>> = {
  boolean: otherBooleans,
  'boolean-or-expression': otherBooleans,
  'cautious-boolean': otherBooleans,
  count: [ref('numberText')],
  seconds: [ref('numberText')],
  percentage: [ref('numberText')],
  'vars-prompt': [ref('varsPrompt')],
  args: [ref('expression')],
  conditions: [{ type: 'array' }, ...otherBooleans],
  tags: [ref('scalar'), { type: 'array' }],
  hosts: [ref('scalar'), scalars],
  vars: [{ type: 'array', items: { type: 'object' } }],
  order: [ref('expression'), { type: 'string', pattern: '^shuffle$' }],
  strategy: [{ type: 'string', pattern: '^(ansible\\.\\w+\\.\\w+|debug)$' }],
  connection: [text],
  'become-method': [{}],
  role: [ref('pairs')],
  'included-role': [ref('pairs')],
};

/** Examples that an editor offers if the shape alone is not enough. */
export const shapeExamples: Partial<Readonly<Record<Shape, readonly Json[]>>> = {
  conditions: ['result.changed', ['first is succeeded', 'nodes | length > 1']],
  hosts: ['all', 'headnode', MEMBERS_GROUP, 'etcd:!node003'],
  'vars-files': [['vars/common.yml']],
  vars: [{ etcd_port: 2379 }],
  params: [{ node: { type: 'string', description: 'The node that is meant' } }],
  serial: [1, '30%', [1, '50%']],
  loop: [['node001', 'node002'], '{{ nodes }}'],
  'loop-control': [{ loop_var: 'node', label: '{{ node }}' }],
  environment: [{ ETCDCTL_API: '3' }],
  'module-defaults': [{ command: { chdir: '/tmp' } }],
  roles: [['common', { role: 'etcd', tags: ['etcd'] }]],
};

/** Returns the schema of a keyword's value. Null is accepted, because a keyword without a value counts as absent. */
function keywordSchema({ shape, about }: Keywords[string]): Schema {
  const anyOf = [shapes[shape], ...(alsoAccepted[shape] ?? []), ref('unset')];
  return { description: about, ...(shapeExamples[shape] ? { examples: shapeExamples[shape] } : {}), anyOf };
}

/**
 * Returns the schema of a map with these keywords. `others` holds patterns of keys that are accepted, but that editors
 * do not offer.
 */
export function ofKeywords(keywords: Keywords, others: Schema = {}) {
  const properties = Object.entries(keywords).map(([name, keyword]) => [name, keywordSchema(keyword)] as const);
  return {
    type: 'object',
    properties: Object.fromEntries(properties),
    patternProperties: { ...withoutEffectSchema, ...others },
    additionalProperties: false,
  };
}

/** The schema of the Ansible keywords that have no effect in quorate. They are accepted, but marked as deprecated. */
const withoutEffectSchema: Schema = Object.fromEntries(
  Object.entries(withoutEffect).map(([name, why]) => [
    `^${name}$`,
    { description: `Has no effect: ${why}.`, deprecated: true },
  ]),
);
