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
    name: 'waits for the sum of minutes and seconds, also given as strings',
    params: { seconds: '1.5', minutes: 2 },
    expect: { effects: [{ kind: 'wait', ms: 121_500 }, waited(121.5)] },
  },
  {
    name: 'with a duration, shows the prompt without waiting for input',
    params: { seconds: 1, prompt: 'Look' },
    expect: { effects: [{ kind: 'show', text: 'Look' }, { kind: 'wait', ms: 1000 }, waited(1)] },
  },
  { name: 'without a duration, prompts the user', params: { prompt: 'Look' }, expect: asking('Look') },
  { name: 'without parameters, shows a default prompt', params: {}, expect: asking('The run is paused') },
  {
    name: 'with `echo: false`, asks for a secret',
    params: { prompt: 'Token', echo: false },
    expect: {
      effects: [
        { kind: 'result', fields: { user_input: '' } },
        { kind: 'ask', text: 'Token', isSecret: true },
      ],
    },
  },
];
