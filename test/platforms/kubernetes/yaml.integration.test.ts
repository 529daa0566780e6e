// The real kubectl reads the YAML of an export. With `--local` it asks no server.
import { execa } from 'execa';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { hasKubernetes, kubernetesPrograms } from '../../../scripts/kubernetes.ts';
import { yamlOf } from '../../../src/platforms/kubernetes/export/yaml.ts';
import { AWKWARD_TEXTS, awkwardText } from '../../support/awkward-texts.ts';

const kubectl = kubernetesPrograms.find(path => path.endsWith('/kubectl')) ?? '';

async function readByKubectl(spec: unknown): Promise<unknown> {
  const input = yamlOf({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'texts' }, spec });
  const words = ['label', '--local', '--filename=-', '--output=json', 'read=yes'];
  const { stdout } = await execa(kubectl, words, { input, env: { KUBECONFIG: '/dev/null' } });
  return JSON.parse(stdout).spec;
}

describe.runIf(hasKubernetes())('kubectl reads the exported YAML without changing', () => {
  test('awkward and generated strings, as values and as keys', async () => {
    const texts = [...AWKWARD_TEXTS, ...(await fc.sample(awkwardText, 5000))];
    const spec = { values: texts, keys: texts.map(text => ({ [text]: text })) };
    expect(await readByKubectl(spec)).toEqual(spec);
  });

  test('numbers, and values that are empty', async () => {
    const spec = [0, -1, 0.5, 1e-7, 1.5e300, Number.MAX_SAFE_INTEGER, true, null, [], {}, [[]], { a: {} }];
    expect(await readByKubectl(spec)).toEqual(spec);
  });
});
