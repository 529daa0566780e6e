// Compares the authorities that a host trusts with those of the members. A host that was away during a rotation has
// files that fit each other, but not the cluster.
import type { X509Certificate } from 'node:crypto';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost, seenHosts } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { type EtcdSettings, effectiveSettings } from '../../etcd/model/settings.ts';
import { includes, listCertificates } from './holders.ts';
import { isSignedBy } from './signatures.ts';

const USES = ['peerCertificate', 'serverCertificate'] as const;

/** The authorities that a member trusts for one use, and the certificate that it presents there. */
interface Trust {
  readonly use: (typeof USES)[number];
  readonly authorities: readonly X509Certificate[];
  readonly own: X509Certificate | undefined;
}

/** The hosts of the members when the run last read the cluster, or else all hosts that may run one. */
function memberHosts(probe: Probe): readonly string[] {
  const seen = seenHosts(probe, probe.cluster.access);
  return seen.length > 0 ? seen : probe.group(probe.cluster.group);
}

const certificatesAt = async (probe: Probe, path: string | undefined): Promise<readonly X509Certificate[]> =>
  (await listCertificates(probe, path === undefined ? [] : [path]))[0]?.certificates ?? [];

/** Reads what these hosts trust. Hosts that do not answer, or that have no authorities, are left out. */
async function readTrust(probe: Probe, hosts: readonly string[]): Promise<readonly (readonly Trust[])[]> {
  const readOne = async (host: Probe): Promise<readonly Trust[]> => {
    const settings = effectiveSettings(await readSettings(host));
    const found = USES.map(async use => ({
      use,
      authorities: await certificatesAt(host, settings?.[use].authority),
      own: (await certificatesAt(host, settings?.[use].cert))[0],
    }));
    return (await Promise.all(found)).filter(({ authorities }) => authorities.length > 0);
  };
  const found = await Promise.all(hosts.map(name => orNothing(() => readOne(otherHost(probe, name)))));
  return found.filter(trust => trust !== undefined).filter(trust => trust.length > 0);
}

const hasIssuer = (authorities: readonly X509Certificate[], certificate: X509Certificate | undefined): boolean =>
  authorities.some(authority => certificate !== undefined && isSignedBy(certificate, authority));

/** True if every member that answers trusts the issuer of a certificate, for peers or for clients. */
export async function isTrustedByMembers(probe: Probe, certificate: X509Certificate): Promise<boolean> {
  const members = await readTrust(probe, memberHosts(probe));
  return members.every(uses => uses.some(({ authorities }) => hasIssuer(authorities, certificate)));
}

/**
 * Returns the host's files of authorities that are out of date, each with the authorities of most other members. The
 * file of a member is out of date if it would reject their certificates; that of another host, if it differs at all.
 */
export async function findOutdatedAuthorities(
  probe: Probe,
  settings: EtcdSettings,
): Promise<ReadonlyMap<string, readonly X509Certificate[]>> {
  const outdated = new Map<string, readonly X509Certificate[]>();
  const hosts = memberHosts(probe);
  const isMember = hosts.includes(probe.name);
  const others = hosts.filter(name => name !== probe.name);
  if (others.length === 0 || USES.every(use => settings[use].authority === undefined)) return outdated;
  const all = (await readTrust(probe, others)).flat();
  for (const use of USES) {
    const path = settings[use].authority;
    const trusts = all.filter(one => one.use === use);
    const groups = [...Map.groupBy(trusts, ({ authorities }) => authorities.map(String).toSorted().join()).values()];
    // A member has a vote too, so a single other member cannot overrule it.
    const majority = groups.find(group => group.length * 2 > trusts.length + Number(isMember));
    const [model] = majority ?? [];
    if (path === undefined || !model) continue;
    const certificates = await certificatesAt(probe, path);
    const differs =
      certificates.length !== model.authorities.length ||
      model.authorities.some(one => !includes({ certificates }, one));
    const rejects = majority?.some(({ own }) => hasIssuer(model.authorities, own) && !hasIssuer(certificates, own));
    if (certificates.length > 0 && (isMember ? rejects : differs)) outdated.set(path, model.authorities);
  }
  return outdated;
}
