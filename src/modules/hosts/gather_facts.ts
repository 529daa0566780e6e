import type { Module } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { setup } from './setup.ts';

const parallel = Type.Optional(Type.Boolean({ description: 'Accepted for Ansible; one command reads all facts.' }));

export const gatherFacts: Module = {
  ...setup,
  name: 'gather_facts',
  summary: 'Another name of `setup`.',
  description: 'See [setup](#setup).',
  params: closedObject({ ...setup.params.properties, parallel }),
  examples: [{ title: 'Again, after a change', yaml: '- gather_facts:' }],
};
