import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { converge } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { openClient } from '../../../etcd/client/client.ts';
import { PATH } from '../../common/paths.ts';
import { risksOfWriting } from '../../files/write-file.ts';

const params = closedObject({ dest: Type.String({ ...PATH, description: 'The file to write.' }) });

const returns = Type.Object({});

export const etcdctlEnvironment = converge<
  typeof params,
  typeof returns,
  { readonly host: string; readonly text: string }
>({
  name: 'etcdctl_environment',
  summary: "Writes a shell file with the variables by which etcdctl reaches the host's own member.",
  description:
    'This is for scripts that run without quorate. The file exports `ETCDCTL_ENDPOINTS`, the certificates and the login, and sets `etcdctl` to the program. Only its owner can read it.',
  params,
  returns,
  examples: [{ title: 'For a script', yaml: '- etcdctl_environment:\n    dest: /root/etcdctl.env' }],
  guarded: false,
  ofHost: true,
  async observe(probe, { dest }) {
    const { text, endpoint } = await etcdctlVariables(probe);
    const state = { host: probe.name, text };
    if (new TextDecoder().decode(await probe.readFile(dest)) === state.text) return { kind: 'same', state, result: {} };
    return { kind: 'differs', state, changes: [{ what: dest, after: `etcdctl reaches ${endpoint}` }] };
  },
  risks: ({ dest }, { host }) => risksOfWriting({}, { host, path: dest, same: false }),
  async apply(host, { dest }, { text }) {
    await host.writeFile(dest, new TextEncoder().encode(text), 0o600);
  },
});

/** Returns the file's content. It names only one endpoint, because etcdctl requires that for a snapshot. */
export async function etcdctlVariables(probe: Probe): Promise<{ readonly text: string; readonly endpoint: string }> {
  const { etcdctl, endpoints, tls, login } = await openClient(probe, accessOf(probe));
  const [endpoint] = endpoints;
  if (endpoint === undefined) throw new Failure('task-failed', `${probe.name} has no etcd`);
  const variables = {
    ETCDCTL_API: '3',
    ETCDCTL_ENDPOINTS: endpoint,
    ETCDCTL_CACERT: tls.cacert,
    ETCDCTL_CERT: tls.cert,
    ETCDCTL_KEY: tls.key,
    ...login,
  };
  const exports = Object.entries(variables).flatMap(([name, value]) =>
    value === undefined ? [] : [`export ${name}=${shellCommand([value])}\n`],
  );
  return { text: `etcdctl=${shellCommand([etcdctl])}\n${exports.join('')}`, endpoint };
}
