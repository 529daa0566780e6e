import type { Risk } from '../../core/guard.ts';
import type { Json } from '../../core/value.ts';

const MANAGERS = /(?:^|\.)(?:apt|dnf5?|package|yum|zypper)$/;

/** The beginnings of the names of packages whose installation restarts a member of etcd, or has BCM do so. */
const RESTARTING = ['etcd', 'cmdaemon', 'cm-'];

/** Returns the risks of a package module, since a package manager restarts the services that it updates. */
export function packageRisks(module: string, params: Readonly<Record<string, Json>>, host: string): readonly Risk[] {
  const { name, pkg, package: other, deb } = params;
  const packages = [name, pkg, other, deb].flat().flatMap(one => (typeof one === 'string' ? one.split(',') : []));
  if (!MANAGERS.test(module) || !packages.some(restarts)) return [];
  return [{ kind: 'service', effect: 'restart', hosts: [host], ifRunning: true, together: false, access: {} }];
}

/** For a name, the path or the URL of a package, or a pattern. `*` is on too many hosts to ask each time. */
function restarts(named: string): boolean {
  const name = named.trim().replace(/^.*\//, '');
  const [beginning = ''] = name.split(/[*?[]/);
  return RESTARTING.some(
    one => beginning.startsWith(one) || (beginning !== '' && beginning !== name && one.startsWith(beginning)),
  );
}
