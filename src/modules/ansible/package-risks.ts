import type { Risk } from '../../core/guard.ts';
import type { Json } from '../../core/value.ts';
import { serviceRisk } from '../common/service-risk.ts';

const MANAGERS = /(?:^|\.)(?:apt|dnf5?|package|yum|zypper)$/;

/** Name prefixes of the packages whose installation restarts an etcd member, directly or through BCM. */
const RESTARTING = ['etcd', 'cmdaemon', 'cm-'];

/** Returns the risks of a package module, since a package manager restarts the services that it updates. */
export function packageRisks(module: string, params: Readonly<Record<string, Json>>, host: string): readonly Risk[] {
  const { name, pkg, package: other, deb } = params;
  const packages = [name, pkg, other, deb].flat().flatMap(one => (typeof one === 'string' ? one.split(',') : []));
  if (!MANAGERS.test(module) || !packages.some(restarts)) return [];
  return [{ ...serviceRisk('restart', [host]), ifRunning: true }];
}

/**
 * Whether a package name, path, URL or pattern matches a package that restarts etcd. A bare `*` does not count, because
 * it is too common to ask for confirmation each time.
 */
function restarts(named: string): boolean {
  const name = named.trim().replace(/^.*\//, '');
  const [beginning = ''] = name.split(/[*?[]/);
  return RESTARTING.some(
    one => beginning.startsWith(one) || (beginning !== '' && beginning !== name && one.startsWith(beginning)),
  );
}
