// Creates the token and the certificate key for one join, and revokes them. Both also expire by themselves, in case a
// run is killed.
import { Failure } from '../../../core/failure.ts';
import { type Host, INPUT_FILE } from '../../../core/host.ts';
import { lastLine, otherHost } from '../../../etcd/client/client.ts';
import { fieldOf, listAt } from '../../kubernetes/manifest.ts';
import { ADMIN_CONF } from '../control-plane.ts';
import { type JoinSecrets, uploadConfiguration } from './configuration.ts';
import type { Join } from './prerequisites.ts';

const KUBECONFIG = `--kubeconfig=${ADMIN_CONF}`;
/** The Secret in which `upload-certs` stores the encrypted CA keys. A cluster has only one such Secret. */
const UPLOAD = ['secret', 'kubeadm-certs', '--namespace=kube-system'];

/** Everything that a later run needs in order to clean up after this one. */
export interface CreatedSecrets {
  /** The names of the Secrets that hold the tokens. They contain only the public half of a token. */
  readonly tokens: readonly string[];
  /**
   * Somebody else's `kubeadm-certs` Secret as JSON, which this run replaces during the join. It is encrypted with their
   * key.
   */
  readonly displaced?: string | undefined;
  /** True while this run's `kubeadm-certs` Secret may exist but the token that owns it is not known yet. */
  readonly isUploading?: boolean;
}

const ownersOf = (upload: object | undefined): readonly string[] =>
  listAt(fieldOf(upload, 'metadata'), 'ownerReferences').map(owner => String(fieldOf(owner, 'name')));

export class Secrets {
  readonly #join: Join;
  readonly #node: Host;
  #created: CreatedSecrets = { tokens: [] };

  constructor(host: Host, join: Join) {
    this.#join = join;
    this.#node = otherHost(host, join.controlPlane.host);
  }

  get created(): CreatedSecrets {
    return this.#created;
  }

  /**
   * Creates a bootstrap token and a certificate key, without uploading any certificates yet. That is enough for
   * kubeadm's preflight checks.
   */
  async create(forNode: string): Promise<JoinSecrets> {
    const description = `--description=quorate: ${forNode} joins`;
    const token = await this.#run(['kubeadm', 'token', 'create', KUBECONFIG, '--ttl=1h', description]);
    this.#created = { tokens: [`bootstrap-token-${token.split('.')[0]}`] };
    return { token, certificateKey: await this.#run(['kubeadm', 'certs', 'certificate-key']) };
  }

  /**
   * Uploads the encrypted CA keys to a Kubernetes Secret, which kubeadm ties to a separate token. `record` is called
   * before and after the upload, in case the run is killed.
   */
  async upload({ certificateKey }: JoinSecrets, record: (created: CreatedSecrets) => Promise<void>): Promise<void> {
    const { tokens } = this.#created;
    const earlier = await this.#readUpload();
    const displaced = earlier && JSON.stringify(earlier);
    this.#created = { tokens, displaced, isUploading: true };
    await record(this.#created);
    const phase = ['init', 'phase', 'upload-certs', '--upload-certs', '--skip-certificate-key-print'];
    await this.#run(
      ['kubeadm', ...phase, KUBECONFIG, '--config', INPUT_FILE],
      uploadConfiguration(this.#join, certificateKey),
    );
    this.#created = { tokens: [...tokens, ...ownersOf(await this.#readUpload())], displaced };
    await record(this.#created);
  }

  /**
   * Restores any earlier `kubeadm-certs` Secret, and deletes this run's tokens. Kubernetes deletes this run's Secret
   * together with its token.
   */
  async revoke(created: CreatedSecrets = this.#created): Promise<void> {
    const { kubectl } = this.#join.controlPlane;
    await this.#putBack(created);
    const tokens = created.tokens.filter(name => /^bootstrap-token-[a-z0-9]{6}$/.test(name));
    if (tokens.length > 0)
      await this.#run([...kubectl, 'delete', 'secret', '--namespace=kube-system', '--ignore-not-found', ...tokens]);
  }

  /**
   * Restores the displaced `kubeadm-certs` Secret, but only if this run's is still in place. A later upload by somebody
   * else is kept, and if this run's has expired, so has the earlier one.
   */
  async #putBack({ tokens, displaced, isUploading }: CreatedSecrets): Promise<void> {
    if (displaced === undefined) return;
    const isOurs = ownersOf(await this.#readUpload()).some(owner => isUploading || tokens.includes(owner));
    if (!isOurs) return;
    const earlier = JSON.parse(displaced);
    const metadata = { ...earlier.metadata, resourceVersion: undefined, uid: undefined };
    const replace = [...this.#join.controlPlane.kubectl, 'replace', '--filename', INPUT_FILE];
    await this.#run(replace, JSON.stringify({ ...earlier, metadata }));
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
