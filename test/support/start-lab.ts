import { SECOND_START } from '../../scripts/test-report.ts';
import { withChosenEtcd } from './chosen-etcd.ts';
import type { TestLab } from './lab.ts';

/** Makes a fresh practice cluster. This is the only thing in the tests that gets a second try, which `npm test` reports at its end. */
export async function startLab(lab: Pick<TestLab, 'name' | 'lab'>, upOptions: readonly string[]): Promise<void> {
  const start = async (): Promise<string | undefined> => {
    await lab.lab('down');
    const { exitCode, stdout, stderr } = await lab.lab('up', ...withChosenEtcd(upOptions));
    return exitCode === 0 ? undefined : `${stderr}${stdout}`;
  };
  const first = await start();
  if (first === undefined) return;
  console.warn(`${SECOND_START}${lab.name}: ${first}`);
  const second = await start();
  if (second !== undefined) throw new Error(`the practice cluster ${lab.name} failed to start twice: ${second}`);
}
