import { loadScript, ON_EXIT, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';

/**
 * The exit status of `TRY_SETTINGS` if etcd does not start. It distinguishes bad settings from a problem with the host.
 */
export const SETTINGS_FAIL = 3;

/** The scratch etcd has these settings in place of a member's identity. Its URLs are sockets in its own directory. */
export const SCRATCH_IDENTITY = {
  name: 'scratch',
  'data-dir': 'data',
  'listen-peer-urls': 'unix://peer:0',
  'initial-advertise-peer-urls': 'unix://peer:0',
  'initial-cluster': 'scratch=unix://peer:0',
  'listen-client-urls': 'unix://client:0',
  'advertise-client-urls': 'unix://client:0',
} as const;

const REACHES_OUT =
  /^(name|version|help|config-file|force-new-cluster|initial-cluster.*|discovery.*|proxy.*|log-outputs?)$|-(urls|dir)$|log-rotation|tracing/;

/** True for a setting with which a scratch etcd would open a port, contact a host, or write outside its directory. */
export const reachesOut = (name: string): boolean => REACHES_OUT.test(name);

const IDENTITY = Object.entries(SCRATCH_IDENTITY)
  .map(([name, value]) => `--${name}=${value}`)
  .join(' ');

export const TRY_SETTINGS = namedScript(
  'try-settings',
  shellVariables({ IDENTITY, SETTINGS_FAIL: String(SETTINGS_FAIL) }) + ON_EXIT + loadScript('try-settings'),
);

/**
 * True if these arguments and input keep the scratch etcd of `TRY_SETTINGS` isolated, so that it cannot change the
 * host.
 */
export function staysPrivate([program = '', ...words]: readonly string[], input = ''): boolean {
  const names = words.map(word => /^(?:--|ETCD_)([\w-]+)=/.exec(word)?.[1]?.toLowerCase().replaceAll('_', '-'));
  const identity = new Map<string, unknown>(Object.entries(SCRATCH_IDENTITY));
  const config = new Map(Object.entries(input === '' ? SCRATCH_IDENTITY : JSON.parse(input)));
  return (
    /(^|\/)etcd$/.test(program) &&
    names.every(name => name !== undefined && !reachesOut(name)) &&
    [...identity].every(([name, value]) => config.get(name) === value) &&
    [...config.keys()].every(name => identity.has(name) || !reachesOut(name))
  );
}
