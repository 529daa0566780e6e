// Users' playbooks call the shipped procedures by name.
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { planView } from '../../src/cli/output/plan.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { site } from '../support/cli.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf } from '../support/memory-cluster/states.ts';

const page = readFileSync(new URL('../../docs/writing-playbooks.md', import.meta.url), 'utf8');
const [, example = ''] = /```yaml\n(.*?)```/s.exec(page) ?? [];

const voters = (cluster: MemoryCluster): readonly string[] => cluster.healthyVoters.map(({ host }) => host.name);
const play = (tasks: string, head = ''): string => `- hosts: headnode\n${head}  tasks:\n${tasks}\n`;

describe('the first example of the manual', () => {
  const own = (commands: readonly string[]): readonly string[] =>
    commands.flatMap(command => /\b(kubectl drain|wall)\b/.exec(command)?.[1] ?? []);

  test('drains the node, adds the member and sends the notification', async () => {
    const cluster = await clusterOf('two');
    const { error, commands } = await runOn(cluster, example, { node: 'node003' });
    expect({ error, voters: voters(cluster).length }).toEqual({ error: undefined, voters: 3 });
    expect(own(commands)).toEqual(['kubectl drain', 'wall']);
  });

  test('has the changes of the procedure in its plan, between its own', async () => {
    const cluster = await clusterOf('two');
    const view = planView();
    for (const event of (await runOn(cluster, example, { node: 'node003' }, { check: true })).events) view.event(event);
    const { outcome, steps } = view.report();
    const modules = steps.map(({ where }) => where.module).join(' ');
    expect(modules).toMatch(/^command .*etcdctl_member .*cmsh_overlay .*etcdctl_member .*command$/);
    expect([outcome, voters(cluster).length]).toEqual(['done', 2]);
  });

  test('is resumed inside the procedure', async () => {
    const cluster = await clusterOf('two');
    const at: AtMoment = moment => ('job' in moment && moment.job.argv.includes('promote') ? 'kill' : undefined);
    const killed = await runOn(cluster, example, { node: 'node003' }, { at });
    const { outcome, commands } = await killed.resume();
    expect([killed.outcome, outcome, voters(cluster).length]).toEqual(['killed', 'done', 3]);
    expect(own(commands)).toEqual(['wall']);
  });
});

describe('a procedure', () => {
  test('shares no variables with its caller, and its conditions are evaluated once', async () => {
    const cluster = await clusterOf('three');
    const head = '  params: { site: { type: string, default: mine }, to: { type: string, default: nowhere } }\n';
    const tasks = `
    - set_fact: { before: kept }
    - when: before == 'kept'
      block: [{ include_procedure: move-leader, inputs: { away_from: "{{ item }}" }, loop: [node001] }]
    - assert: { that: [before == 'kept', site == 'mine', to == 'nowhere', moved is not defined] }`;
    expect((await runOn(cluster, play(tasks, head))).error).toBeUndefined();
    expect(leadingServer(cluster).host.name).not.toBe('node001');
  });

  test('gets the common params of its caller, and may lower the fault tolerance if that is its goal', async () => {
    const cluster = await clusterOf('three');
    const text = play(
      '    - { include_procedure: remove-member, inputs: { node: node003 } }',
      '  common_params: [backup_dir]\n',
    );
    expect((await runOn(cluster, text, { backup_dir: '/cm/shared/mine' })).error).toBeUndefined();
    expect(voters(cluster)).toEqual(['node001', 'node002']);
    expect(cluster.machine('headnode').disk.names('/cm/shared/mine')).toHaveLength(1);
  });

  test('keeps its checks inside a block that ignores errors', async () => {
    const cluster = await clusterOf('three');
    const tasks =
      '    - { ignore_errors: true, block: [{ include_procedure: add-member, inputs: { node: node004 } }] }';
    expect((await runOn(cluster, play(tasks))).error?.message).toContain('4 voters tolerate no more failures than 3');
    expect(voters(cluster)).toHaveLength(3);
  });

  test('checks the values of its inputs', async () => {
    const tasks = `    - { include_procedure: add-member, inputs: { node: "{{ 'node0' ~ 99 }}" } }`;
    expect((await runOn(await clusterOf('two'), play(tasks))).error).toMatchObject({ code: 'unknown-node' });
  });

  test('is not called from other hosts than its own', async () => {
    const text = '- hosts: etcd\n  tasks: [{ include_procedure: verify }]\n';
    await expect(runOn(await clusterOf('two'), text)).rejects.toThrow(
      'verify runs on headnode, and this play on node001, node002',
    );
  });
});

describe('lint, outside the installation', async () => {
  const here = await site();
  afterAll(() => here.remove());
  const lint = async (text: string) => {
    await here.write('own.yml', text);
    return await here.quorate('lint', 'own.yml');
  };

  test('finds nothing in the example, nor in one call after another', async () => {
    const calls = ['remove-member', 'add-member', 'add-member'].map(
      name => `    - { include_procedure: ${name}, inputs: { node: n } }`,
    );
    for (const text of [example, play(calls.join('\n'))])
      expect((await lint(text)).said).toContain('0 errors, 0 warnings');
  });

  test.each([
    ['include_procedure: ad-member', 'did you mean `add-member`?'],
    ['include_procedure: ../playbooks/verify', 'there is no shipped playbook'],
    ['include_procedure: add-member', 'add-member needs the input `node`'],
    ['include_procedure: add-member, inputs: { node: n, evn: true }', 'did you mean `even`?'],
    ['include_procedure: add-member, inputs: { node: n, keep: -1 }', '[invalid-input]'],
    ['include_procedure: add-member, inputs: { node: n, even: "{{ [1] }}" }', '[type-mismatch]'],
    ['include_procedure: add-member, inputs: { node: "{{ nod }}" }', '[undefined-name]'],
    ['include_procedure: verify, inputs: { etcd_cluster: second }', 'common_params: [etcd_cluster]'],
    ['include_procedure: verify, register: result', '[unknown-keyword]'],
  ])('reports a wrong call: %s', async (call, finding) => {
    const { exitCode, said } = await lint(play(`    - { ${call} }`, '  common_params: [etcd_cluster]\n'));
    expect({ exitCode, said }).toEqual({ exitCode: 3, said: expect.stringContaining(finding) });
  });

  test.each([
    ['  common_params: [backupdir]\n', 'did you mean `backup_dir`?'],
    ['  common_params: [keep]\n  params: { keep: { type: integer } }\n', 'declares `keep` twice'],
  ])('reports a mistake in the play header %j', async (head, finding) =>
    expect((await lint(play('    - ping:', head))).said).toContain(finding),
  );
});

test("a variable of the caller's block does not replace one of the procedure", async () => {
  const call =
    '    - vars: { right_urls: "https://10.141.0.9:2380" }\n      block: [{ include_procedure: update-peer-url, inputs: { node: node002 } }]';
  const { error, events } = await runOn(await clusterOf('two'), play(call));
  expect([error, events.filter(({ type }) => type === 'changing')]).toEqual([undefined, []]);
});
