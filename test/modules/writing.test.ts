// The module of docs/writing-a-module.md is real: its code is in test/support/example, compiled and run here.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { playCase } from '../../src/sdk/testing/play-case.ts';
import etcdKey from '../support/example/etcd_key.ts';
import { cases } from '../support/example/etcd_key-cases.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('the module of the guide', () => {
  const [module, itsCases] = [...read('../../docs/writing-a-module.md').matchAll(/```ts\n\/\/ \S+\n(.*?)```/gs)];

  it('has the same code as the guide prints', () => {
    expect(module?.[1]?.replace("'quorate'", "'../../../src/api.ts'")).toBe(read('../support/example/etcd_key.ts'));
    expect(itsCases?.[1]?.replace("'quorate/testing'", "'../../../src/testing.ts'")).toBe(
      read('../support/example/etcd_key-cases.ts'),
    );
  });

  it.each(cases.map(scene => [scene.name, scene] as const))('%s', (_name, scene) => playCase(etcdKey, scene));
});
