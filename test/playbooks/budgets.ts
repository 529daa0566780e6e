// Each shipped playbook has a budget for its usual scenario, in counts, because those do not depend on the machine.
// Raise one only for a new check, and lower it when a playbook has learned to ask less.
import { expect } from 'vitest';

/** The commands that count towards each part of a budget. */
const COUNTED = {
  /** This budget is about 5 % above the need. */
  commands: /^/,
  /** A call of cmsh can take seconds. */
  cmsh: /^\S+ \S*cmsh /,
  /** A pass is a command of etcd that reads a whole database or snapshot. */
  passes: / (endpoint hashkv|snapshot (save|status|restore)|defrag)\b/,
};

const BUDGETS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'add-member': { commands: 495, cmsh: 17, passes: 9 },
  'backup-member': { commands: 225, cmsh: 10, passes: 2 },
  'cancel-add': { commands: 240, cmsh: 10, passes: 8 },
  compact: { commands: 65, cmsh: 0, passes: 0 },
  defragment: { commands: 175, cmsh: 2, passes: 5 },
  'extend-to-three': { commands: 755, cmsh: 28, passes: 6 },
  'migrate-member': { commands: 710, cmsh: 23, passes: 14 },
  'move-leader': { commands: 60, cmsh: 0, passes: 0 },
  preflight: { commands: 80, cmsh: 4, passes: 3 },
  'protect-data': { commands: 45, cmsh: 7, passes: 0 },
  'raise-quota': { commands: 485, cmsh: 40, passes: 2 },
  'remove-member': { commands: 240, cmsh: 10, passes: 7 },
  'renew-certificate': { commands: 310, cmsh: 4, passes: 2 },
  'replace-failed-member': { commands: 455, cmsh: 21, passes: 7 },
  'replace-online-member': { commands: 710, cmsh: 68, passes: 8 },
  'restart-api-server': { commands: 55, cmsh: 3, passes: 0 },
  'restore-cluster': { commands: 880, cmsh: 27, passes: 9 },
  'restore-keys': { commands: 70, cmsh: 0, passes: 0 },
  'restore-member': { commands: 300, cmsh: 10, passes: 7 },
  'rolling-restart': { commands: 290, cmsh: 2, passes: 2 },
  'rotate-authority': { commands: 620, cmsh: 0, passes: 2 },
  'schedule-snapshots': { commands: 80, cmsh: 0, passes: 0 },
  'set-options': { commands: 495, cmsh: 40, passes: 2 },
  'shut-down-member': { commands: 160, cmsh: 6, passes: 2 },
  snapshot: { commands: 55, cmsh: 0, passes: 6 },
  'snapshot-without-quorum': { commands: 50, cmsh: 4, passes: 2 },
  'start-api-servers': { commands: 50, cmsh: 3, passes: 0 },
  'start-cluster': { commands: 245, cmsh: 8, passes: 0 },
  'start-member': { commands: 150, cmsh: 2, passes: 3 },
  'stop-old-members': { commands: 130, cmsh: 7, passes: 1 },
  'test-restore': { commands: 30, cmsh: 0, passes: 1 },
  'update-api-servers': { commands: 35, cmsh: 3, passes: 0 },
  'update-etcd': { commands: 295, cmsh: 2, passes: 2 },
  'update-peer-url': { commands: 100, cmsh: 3, passes: 0 },
  verify: { commands: 55, cmsh: 4, passes: 3 },
};

export function expectWithinBudget(playbook: string, commands: readonly string[]): void {
  for (const [part, pattern] of Object.entries(COUNTED)) {
    const count = commands.filter(command => pattern.test(command)).length;
    expect.soft(count, `${part} of ${playbook} in budgets.ts`).toBeLessThanOrEqual(BUDGETS[playbook]?.[part] ?? 0);
  }
}

/** The seconds on the virtual clock, with the prices of `critical-path.ts`. Each is less than a call of cmsh above the need. */
export const SECONDS = {
  'BCM 9, extend-to-three': { plan: 6.1, promotion: 190.7, all: 202.4 },
  'BCM 9, replace-failed-member': { plan: 8.5, promotion: 113.8, all: 121.5 },
};
