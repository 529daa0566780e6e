// The reference of `*.test.yml` for `quorate doc`. It follows from the schema of these files.
import type { TSchema } from '../core/schema.ts';
import { testFileSchema } from '../playbook-tests/schema.ts';
import { namedFaults } from '../stage/named-faults.ts';
import { propertiesTable, type SchemaSummary } from './reference.ts';

export interface TestTopic {
  readonly name: string;
  readonly summary: string;
  readonly text: string;
}

const EXAMPLE = `- name: restarts one member at a time
  given: { platform: systemd, members: 3 }
  run: { playbook: restart.yml }
  answers:
    - { command: kubectl drain *, stdout: drained }
  expect:
    healthy: [node001, node002, node003]
    idempotent: true`;

/** Returns an entry for the whole file, one for each key of a test that has keys itself, and one for the faults. */
export function testTopics(): readonly TestTopic[] {
  const test: TSchema & SchemaSummary = testFileSchema.items;
  const keys = Object.entries(test.properties ?? {});
  const parts = keys.flatMap(([name, schema]): readonly TestTopic[] => {
    const { description: summary = '', items = schema } = schema;
    return items.properties ? [{ name, summary, text: `${summary}\n\n${propertiesTable(items)}` }] : [];
  });
  const faults = Object.entries(namedFaults).map(
    ([name, { about, target }]) => `- \`${target ? `${name}: HOST` : name}\`: ${about}`,
  );
  const overview = [
    'A file `NAME.test.yml` is a list of tests, which `quorate test` runs on a cluster in memory.',
    `\`\`\`yaml\n${EXAMPLE}\n\`\`\``,
    keys.map(([name, { description }]) => `- \`${name}\`: ${description}`).join('\n'),
    '`quorate doc expect` shows the keys of `expect`, and so on. The manual has more in docs/testing.md.',
  ];
  return [
    {
      name: 'test-file',
      summary: 'The format of the tests of playbooks, `NAME.test.yml`.',
      text: overview.join('\n\n'),
    },
    ...parts,
    { name: 'faults', summary: 'The faults that `given.faults` can name.', text: faults.join('\n') },
  ];
}
