// The metrics of `quorate status` and the manual's alert rules, judged by Prometheus's own tool.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { PROMTOOL } from '../../../../scripts/unpacked.ts';
import { prometheusText } from '../../../../src/cli/status/monitoring.ts';
import { alarm, NOW_MS, statusAfter } from '../../../diagnosis/edits.ts';

const folder = await mkdtemp(join(tmpdir(), 'quorate-promtool-'));
const promtool = (words: readonly string[], input = '') =>
  execa(PROMTOOL, words, { cwd: folder, input, all: true, reject: false });

beforeAll(async () => {
  const rules = await readFile(new URL('../../../../docs/integrations/prometheus-rules.yml', import.meta.url), 'utf8');
  await writeFile(join(folder, 'rules.yml'), rules);
});
afterAll(() => rm(folder, { recursive: true }));

const metrics = prometheusText({ ...statusAfter(alarm('NOSPACE')), cluster: 'a"\\\nb' }, NOW_MS);

test('the Prometheus metrics of status are valid, whatever characters a name contains', async () => {
  expect(await promtool(['check', 'metrics'], metrics)).toMatchObject({ exitCode: 0, all: '' });
});

test("the manual's alert rules are valid, and fire for a cluster that accepts no writes", async () => {
  expect(await promtool(['check', 'rules', 'rules.yml'])).toMatchObject({
    exitCode: 0,
    all: expect.stringContaining('5 rules'),
  });
  const lines = prometheusText(statusAfter(alarm('NOSPACE')), NOW_MS).matchAll(/^(quorate\S+) (\d+)$/gm);
  const alert = {
    exp_labels: { etcd_cluster: 'kube-default', state: 'read-only', severity: 'critical' },
    exp_annotations: { summary: 'etcd kube-default is read-only: quorate status' },
  };
  const trial = {
    interval: '1m',
    input_series: [...lines].map(([, series, value]) => ({ series, values: `${value}+0x3` })),
    alert_rule_test: [{ eval_time: '2m', alertname: 'EtcdTakesNoWrites', exp_alerts: [alert] }],
  };
  await writeFile(join(folder, 'trial.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests: [trial] }));
  expect(await promtool(['test', 'rules', 'trial.yml'])).toMatchObject({
    exitCode: 0,
    all: expect.stringContaining('SUCCESS'),
  });
});
