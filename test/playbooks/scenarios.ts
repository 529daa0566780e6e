// The one table of scenarios, for the in-memory cluster and for the practice cluster. It is read from the tests of the shipped
// playbooks, which users get as examples. details.ts adds what a test file cannot say.
import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { casesOf, faultsOf, platformsOf, sizesOf } from '../../src/playbook-tests/cases.ts';
import { PLACEHOLDER, prepareCluster } from '../../src/playbook-tests/given.ts';
import type { Expectations, PlaybookTest } from '../../src/playbook-tests/schema.ts';
import { nodesUpTo } from '../../src/stage/stage.ts';
import { detailsOf } from './details.ts';
import type { MemberCount, Scenario } from './scenario.ts';

const FOLDER = new URL('../../docs/playbook-tests/', import.meta.url);
const SIZES: readonly MemberCount[] = [1, 2, 3, 5];

const tests: readonly PlaybookTest[] = readdirSync(FOLDER).flatMap(file =>
  parse(readFileSync(new URL(file, FOLDER), 'utf8')),
);

function endOf({ message, changes }: Expectations): Scenario['end'] {
  if (message !== undefined) return { exit: 4, says: new RegExp(message.replaceAll('*', '.*')) };
  return changes?.length === 0 ? 'nothing to do' : undefined;
}

/** The first test of a playbook with this number of members is the usual one. The later ones are variants. */
function variantOf(test: PlaybookTest, members: MemberCount): string | undefined {
  const { playbook } = test.run;
  const first = tests.find(other => other.run.playbook === playbook && sizesOf(other).includes(members));
  return first === test ? undefined : test.name.replace(`${playbook} `, '');
}

function scenarioFrom(test: PlaybookTest, members: MemberCount): Scenario {
  const { given, run, expect = {} } = test;
  const testCase = casesOf(test, '').find(one => one.members === members);
  if (!testCase) throw new Error(`no platform can run the test “${test.name}”`);
  const inputs = Object.entries(run.inputs ?? {});
  const fixedInputs = inputs.filter(([, value]) => !PLACEHOLDER.test(String(value)));
  const needsPreparation = given?.faults !== undefined || fixedInputs.length < inputs.length;
  const written: Omit<Scenario, 'seconds'> = {
    playbook: run.playbook,
    variant: variantOf(test, members),
    members,
    platforms: platformsOf(test),
    version: given?.etcd,
    apiServer: faultsOf(test).some(({ fault }) => fault.needsApiServer),
    prepare: needsPreparation ? stage => prepareCluster(stage, testCase) : undefined,
    inputs: Object.fromEntries(fixedInputs),
    allow: run.allow,
    end: endOf(expect),
    again: expect.idempotent ? undefined : 'changes',
    voters: expect.voters ?? nodesUpTo(members),
    running: expect.healthy,
    gap: expect.quorum === 'interrupted' ? 'all voters restart' : 'calm',
  };
  return { ...written, ...detailsOf(written) };
}

/** Every scenario there is. */
export const allScenarios: readonly Scenario[] = tests.flatMap(test =>
  SIZES.filter(size => sizesOf(test).includes(size)).map(size => scenarioFrom(test, size)),
);

export const PLAYBOOKS: readonly string[] = [...new Set(allScenarios.map(({ playbook }) => playbook))];

/** The in-memory cluster has no objects of Kubernetes and no off-site storage, so only e2e/full/kubeadm-sites/offsite.test.ts runs these. */
export const NEED_KUBERNETES: readonly string[] = ['export-objects', 'rebuild-control-plane'];

export const scenarioFor = (playbook: string, members: MemberCount): Scenario | undefined =>
  allScenarios.find(one => one.playbook === playbook && one.members === members);

/** Each playbook with the number of members that it is mostly run with, and the variants. */
export const usualScenarios: readonly Scenario[] = [
  ...PLAYBOOKS.flatMap(playbook => scenarioFor(playbook, playbook === 'extend-to-three' ? 1 : 3) ?? []),
  ...allScenarios.filter(({ variant, members }) => variant !== undefined || members === 2),
];
