// Creates the token and the certificate key for one join, and revokes them. Both also expire by themselves, in case a run is killed.
import { Failure } from '../../../core/failure.ts';
import { type Host, INPUT_FILE } from '../../../core/host.ts';
import { lastLine, otherHost } from '../../../etcd/client/client.ts';
import { fieldOf, listAt } from '../../kubernetes/manifest.ts';
import { ADMIN_CONF } from '../control-plane.ts';
import { type JoinSecrets, uploadConfiguration } from './configuration.ts';
import type { Join } from './prerequisites.ts';

const KUBECONFIG = `--kubeconfig=${ADMIN_CONF}`;
/** The Secret in which `upload-certs` stores the encrypted keys of the authorities. A cluster has only one. */
const UPLOAD = ['secret', 'kubeadm-certs', '--namespace=kube-system'];

export class Secrets {
  readonly #join: Join;
  readonly #node: Host;
  /** The names of the Secrets that hold this run's tokens. They contain only the public half of a token. */
  readonly created: string[] = [];
  /** Somebody else's upload, which ours has replaced for the time being. */
  #displaced: object | undefined;

  constructor(host: Host, join: Join) {
    this.#join = join;
    this.#node = otherHost(host, join.controlPlane.host);
  }

  /** Creates a token, and a key that opens nothing yet. That is enough for kubeadm's preflight checks. */
  async create(forNode: string): Promise<JoinSecrets> {
    const description = `--description=quorate: ${forNode} joins`;
    const token = await this.#run(['kubeadm', 'token', 'create', KUBECONFIG, '--ttl=1h', description]);
    this.created.push(`bootstrap-token-${token.split('.')[0]}`);
    return { token, certificateKey: await this.#run(['kubeadm', 'certs', 'certificate-key']) };
  }

  /** Stores the keys of the authorities in Kubernetes, encrypted. kubeadm ties that Secret to a token of its own. */
  async upload({ certificateKey }: JoinSecrets): Promise<void> {
    const earlier = await this.#readUpload();
    const phase = ['init', 'phase', 'upload-certs', '--upload-certs', '--skip-certificate-key-print'];
    await this.#run(
      ['kubeadm', ...phase, KUBECONFIG, '--config', INPUT_FILE],
      uploadConfiguration(this.#join, certificateKey),
    );
    this.#displaced = earlier;
    const owners = listAt(fieldOf(await this.#readUpload(), 'metadata'), 'ownerReferences');
    this.created.push(...owners.map(owner => String(fieldOf(owner, 'name'))));
  }

  /** Puts back an upload that was there before, and deletes this run's tokens. Kubernetes deletes our upload with its token. */
  async revoke(names: readonly string[] = this.created): Promise<void> {
    const { kubectl } = this.#join.controlPlane;
    if (this.#displaced) {
      const metadata = Object.assign({}, fieldOf(this.#displaced, 'metadata'), { resourceVersion: undefined });
      await this.#run(
        [...kubectl, 'replace', '--filename', INPUT_FILE],
        JSON.stringify({ ...this.#displaced, metadata }),
      );
    }
    const tokens = names.filter(name => /^bootstrap-token-[a-z0-9]{6}$/.test(name));
    if (tokens.length > 0)
      await this.#run([...kubectl, 'delete', 'secret', '--namespace=kube-system', '--ignore-not-found', ...tokens]);
  }

  async #readUpload(): Promise<object | undefined> {
    const json = await this.#run([
      ...this.#join.controlPlane.kubectl,
      'get',
      ...UPLOAD,
      '--ignore-not-found',
      '--output=json',
    ]);
    return json === '' ? undefined : JSON.parse(json);
  }

  async #run(argv: readonly string[], input?: string): Promise<string> {
    const { code, stdout, stderr } = await this.#node.run(argv, input === undefined ? {} : { input });
    if (code === 0) return stdout.trim();
    throw new Failure('command-failed', `${argv[0]} on ${this.#node.name}: ${kubeadmError(stderr)}`);
  }
}

/** Returns the lines of kubeadm's output that say why it failed. */
export function kubeadmError(stderr: string): string {
  const lines = stderr.split('\n').map(line => line.trim());
  const checks = lines.filter(line => line.startsWith('[ERROR'));
  return checks.join('; ') || (lines.findLast(line => /^error/i.test(line)) ?? lastLine(stderr));
}
