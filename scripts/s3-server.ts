// The S3 server that receives the off-site copies in the tests. Debian has none, so SeaweedFS comes from conda-forge.
import { existsSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hasMicromamba, NO_MICROMAMBA } from '../src/lab/kubeadm/programs.ts';
import { type Machine, must } from '../src/lab/machine.ts';
import type { Missing } from '../src/lab/requirements.ts';

const VERSION = '4.18';

export const S3_SERVER = `/var/cache/quorate/seaweedfs-${VERSION}/weed`;

/** Returns what is still missing. */
export async function installS3Server(machine: Machine): Promise<readonly Missing[]> {
  if (existsSync(S3_SERVER)) return [];
  if (!(await hasMicromamba(machine))) return [{ what: 'SeaweedFS, from micromamba', remedy: NO_MICROMAMBA.remedy }];
  machine.say(`fetching SeaweedFS ${VERSION} from conda-forge (once)`);
  await mkdir(dirname(S3_SERVER), { recursive: true });
  const work = await mkdtemp(`${S3_SERVER}-`);
  try {
    const prefix = join(work, 'environment');
    const source = ['--override-channels', '--channel', 'conda-forge', `seaweedfs=${VERSION}`];
    await must(machine, ['micromamba', 'create', '--quiet', '--yes', '--prefix', prefix, ...source]);
    await copyFile(join(prefix, 'bin/weed'), join(work, 'weed'));
    await rename(join(work, 'weed'), S3_SERVER);
  } finally {
    await rm(work, { recursive: true });
  }
  return [];
}
