// The cases that every transport must pass, over ssh. ssh.smoke.test.ts has those of ssh alone.
import { afterAll, beforeAll, describe } from 'vitest';
import { openConnection } from '../../../src/host/transports/open.ts';
import { runName } from '../../support/processes.ts';
import { realClock } from '../../support/real-clock.ts';
import { type Sshd, sshdMissing, startSshd } from '../../support/sshd.ts';
import { jobsCases } from './jobs-cases.ts';

describe.skipIf(sshdMissing && process.env.CI !== 'true')('ssh', () => {
  const run = runName('ssh-jobs');
  const options = { clock: realClock, environment: process.env, graceMs: 500, reconnectMs: 3_000 };
  let sshd: Sshd;
  beforeAll(async () => {
    sshd = await startSshd();
  });
  afterAll(() => sshd?.stop());

  jobsCases('ssh', run, name =>
    openConnection({ ...sshd.host, name }, run, { ...options, sshArgs: sshd.args.ordinary }),
  );
});
