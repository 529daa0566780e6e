// Installs etcd on the hosts of a lab as an administrator would: with openssl, files and systemctl.
import { dirname } from 'node:path';
import { headOf } from '../head-nodes.ts';
import { type Lab, mustRunIn } from '../hosts.ts';
import type { HostName } from '../names.ts';
import type { HostRecord } from '../record.ts';
import {
  AUTHORITY,
  certificateOf,
  dataDirectory,
  memberFiles,
  peerRole,
  type SystemdInstallation,
} from './installation.ts';

/** Creates the initial members on running hosts, without waiting until they serve. */
export async function installMembers(lab: Lab, installation: SystemdInstallation): Promise<void> {
  const members = lab.record.hosts.filter(({ name }) => lab.record.members.includes(name));
  if (installation.tls) await issueCertificates(lab, installation, members);
  await Promise.all(
    members.map(async host => {
      for (const [path, text] of Object.entries(memberFiles(installation, host, members)))
        await mustRunIn(lab, host, ['sh', '-ec', 'mkdir -p "$(dirname "$1")"; cat > "$1"', 'sh', path], {
          input: text,
        });
      const start =
        'install -d -o etcd -g etcd -m 0700 "$1"; systemctl daemon-reload; systemctl enable --now --no-block etcd';
      await mustRunIn(lab, host, ['sh', '-ec', start, 'sh', dataDirectory(installation, host)]);
    }),
  );
}

const NEW_KEY = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes';

async function issueCertificates(lab: Lab, installation: SystemdInstallation, members: readonly HostRecord[]) {
  const head = headOf(lab.record);
  const onHead = (script: string) => mustRunIn(lab, head, ['sh', '-ec', `umask 077\n${script}`]);
  await onHead(`install -d -m 0755 ${dirname(dirname(AUTHORITY.cert))} ${dirname(AUTHORITY.cert)}
openssl req -x509 ${NEW_KEY} -days 3650 -keyout ${AUTHORITY.key} -out ${AUTHORITY.cert} -subj /CN=etcd-ca
chmod 0644 ${AUTHORITY.cert}
${issue('admin', head)}`);
  for (const host of members) {
    const roles = [...new Set(['member', peerRole(installation)] as const)];
    const files = roles.flatMap(role => Object.values(certificateOf(role, host.name))).join(' ');
    const archive = await onHead(`${roles.map(role => issue(role, host)).join('\n')}
tar --create --absolute-names --owner=etcd --group=etcd ${AUTHORITY.cert} ${files} | base64
rm ${files}`);
    await mustRunIn(lab, host, ['sh', '-ec', 'umask 022; base64 -d | tar --extract --absolute-names'], {
      input: archive,
    });
  }
}

function issue(role: Parameters<typeof certificateOf>[0], { name, ip }: HostName): string {
  const { cert, key } = certificateOf(role, name);
  return `openssl req -x509 ${NEW_KEY} -days 3650 -CA ${AUTHORITY.cert} -CAkey ${AUTHORITY.key} -keyout ${key} -out ${cert} \\
  -subj /CN=etcd-${role}-${name} -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \\
  -addext subjectAltName=DNS:localhost,DNS:${name},IP:${ip},IP:127.0.0.1
chmod 0644 ${cert}`;
}
