import { join } from 'node:path';
import { test } from 'vitest';
import { builtProgram } from '../../../support/built-program.ts';
import { play } from './play.ts';
import { readStories } from './story.ts';

const program = process.env.QUORATE_STORIES_PROGRAM ?? join(builtProgram, '../../bin/quorate');

for (const story of readStories()) {
  test.concurrent(`${story.cause}: ${story.name}`, async ({ expect }) => {
    const { outcome, differences, transcript } = await play(story, program);
    expect(outcome, [outcome, ...differences, '', transcript].join('\n')).toBe('right');
  });
}
