import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { cases as all } from './systemd_service.ts';

/** `systemd` is an alias of `systemd_service`. */
export const cases: readonly ModuleCase[] = all.slice(0, 1);
