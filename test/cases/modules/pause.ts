import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const waited = (delta: number) => ({
  kind: 'result' as const,
  fields: { user_input: '', delta, stdout: `Paused for ${delta} seconds` },
});
const asking = (text: string): ModuleCase['expect'] => ({
  effects: [
    { kind: 'result', fields: { user_input: '' } },
    { kind: 'ask', text },
  ],
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'a time; a text is a number too',
    params: { seconds: '1.5', minutes: 2 },
    expect: { effects: [{ kind: 'wait', ms: 121_500 }, waited(121.5)] },
  },
  {
    name: 'a time, and a text that is only shown',
    params: { seconds: 1, prompt: 'Look' },
    expect: { effects: [{ kind: 'show', text: 'Look' }, { kind: 'wait', ms: 1000 }, waited(1)] },
  },
  { name: 'somebody is asked', params: { prompt: 'Look' }, expect: asking('Look') },
  { name: 'without words', params: {}, expect: asking('The run is paused') },
  {
    name: 'what is typed is shown',
    params: { echo: false },
    expect: { lint: [{ at: ['echo'], severity: 'warning' }] },
  },
];
