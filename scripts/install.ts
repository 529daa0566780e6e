// Installs what the tests of some steps need and this machine lacks. Without the permission to, it says what is missing.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { withEtcd } from '../src/lab/image/etcd.ts';
import { ensureImage } from '../src/lab/image/image.ts';
import { STACK_NAMES, USUAL_STACK } from '../src/lab/kubeadm/layout.ts';
import { thisMachine, thisProcess } from '../src/lab/machine.ts';
import { installMissing, labRequirements, type Missing } from '../src/lab/requirements.ts';
import { installFromConda } from './conda.ts';
import { isInstalled } from './find-program.ts';
import { installKubernetes } from './kubernetes.ts';
import { NEEDS, type Need, PRACTICE_CLUSTER, type Step } from './programs.ts';
import { PROMTOOL, SSHD, sshdLibraries, unpack } from './unpacked.ts';

export const machine = thisMachine({
  packageRoot: fileURLToPath(new URL('..', import.meta.url)),
  environment: process.env,
  signal: new AbortController().signal,
  say: line => console.log(`setup: ${line}`),
});

const missingForLab = (): Promise<Missing[]> => labRequirements({ ...thisProcess, path: process.env.PATH ?? '' });

export async function installPrograms(steps: readonly Step[]): Promise<void> {
  const mayInstall = thisProcess.uid === 0 && existsSync('/usr/bin/apt-get');
  const obstacles = (await missingForLab()).filter(({ debianPackage }) => debianPackage === undefined);
  const canRunLab = obstacles.length === 0;
  const needs = steps.flatMap(step => NEEDS[step]);
  const usable = needs.filter(need => canRunLab || !PRACTICE_CLUSTER.includes(need));
  const lacking = lackingPackages(usable);
  const missing = mayInstall ? await installMissing(machine, lacking) : lacking;
  if (mayInstall) missing.push(...(await installFromOtherSources(steps, canRunLab)));
  if (usable.length < needs.length) missing.push(...obstacles);
  for (const { what, remedy } of missing) console.log(`setup: the tests lack ${what}: ${remedy}`);
  if (missing.length > 0) console.log('setup: without it the tests that need it are skipped; under CI=true they fail');
}

function lackingPackages(needs: readonly Need[]): Missing[] {
  const lacking = needs.filter(need => !isInstalled(need));
  const names = new Set(lacking.flatMap(({ debianPackage }) => debianPackage ?? []));
  return [...names].map(name => ({ what: name, remedy: `apt-get install ${name}`, debianPackage: name }));
}

/** Fetches the programs that are not installed as Debian packages, and so are on no PATH here. */
async function installFromOtherSources(steps: readonly Step[], canRunLab: boolean): Promise<readonly Missing[]> {
  if (steps.some(step => step !== 'main-job')) {
    await unpack(machine, 'openssh-server', SSHD);
    await installMissing(machine, lackingPackages(sshdLibraries()));
  }
  if (steps.includes('full')) {
    await unpack(machine, 'prometheus', PROMTOOL);
    return [
      ...(canRunLab ? await installKubernetes(machine, STACK_NAMES) : []),
      ...(await installFromConda(machine, [
        'ansible',
        'seaweedfs',
        'check-jsonschema',
        'etcd',
        'old-etcd',
        'bash',
        'gawk',
        'coreutils',
        'curl',
      ])),
    ];
  }
  const fromConda = steps.includes('integration')
    ? await installFromConda(machine, ['ansible', 'check-jsonschema'])
    : [];
  const kubernetes = canRunLab && steps.includes('e2e') ? await installKubernetes(machine, [USUAL_STACK]) : [];
  return [...fromConda, ...kubernetes];
}

/**
 * Makes the image that the hosts of all practice clusters share, and fetches etcd 3.5 if a step needs it. It does nothing
 * if no practice cluster can run here. After an error, the first `quorate lab up` tries again and reports it.
 */
export async function prepareImages(steps: readonly Step[]): Promise<void> {
  const withImage = steps.filter(step => step !== 'smoke');
  if (withImage.length === 0) return;
  if ((await missingForLab()).length > 0) return;
  try {
    const image = await ensureImage(machine, 'images');
    if (withImage.some(step => step !== 'main-job')) await withEtcd(machine, 'images', image, '3.5');
  } catch (error) {
    machine.say(`the images are not made yet: ${error instanceof Error ? error.message : String(error)}`);
  }
}

// `node scripts/install.ts` prepares a machine for every test.
if (import.meta.main) await installPrograms(['full']);
