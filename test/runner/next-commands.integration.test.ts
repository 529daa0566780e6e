import { expect, test } from 'vitest';
import { runLocalPlay } from '../support/local-playbook.ts';

test("the command that a task advises uses the run's state directory", async () => {
  const { here, said } = await runLocalPlay({ tasks: [{ assert: { that: false, next: { playbook: 'snapshot' } } }] });
  expect(said).toContain(`QUORATE_STATE_DIR=${here.folder}/state quorate run snapshot -i hosts.ini`);
});
