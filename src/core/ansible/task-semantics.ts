import type { Probe } from '../host.ts';

/** True if the module's task runs with `semantics: ansible`. */
export const hasAnsibleSemantics = (probe: Probe): boolean => probe.setting('quorate_semantics') === 'ansible';
