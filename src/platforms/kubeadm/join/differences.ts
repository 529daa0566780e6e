// Compares the control plane that kubeadm would set up on a new node with the one that the other nodes run. kubeadm
// writes the manifests from `kubeadm-config`, which knows nothing of edits by hand, and copies no files but its own.

import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { reachableHosts } from '../../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readCommand } from '../../../host/read-command.ts';
import { scriptOutput } from '../../../host/script-output.ts';
import { PREVIEW_MANIFESTS, READ_MANIFESTS } from '../../../host/scripts/control-plane.ts';
import { parseSections } from '../../../host/sections.ts';
import { lostSettings, optionsIn, requiredHostPaths } from '../../kubernetes/manifest.ts';
import { parsePod, pathOnHost } from '../manifest.ts';
import { previewConfiguration } from './configuration.ts';
import type { Join } from './prerequisites.ts';
import { kubeadmError } from './secrets.ts';

/** The texts of a node's manifests, by their file names. */
type Manifests = ReadonlyMap<string, string>;

const API_SERVER = 'kube-apiserver.yaml';
const ENCRYPTION = '--encryption-provider-config';

/** The options of the API server that decide what it stores, where and in which form, each with its default. */
const STORAGE_OPTIONS: ReadonlyMap<string, string | undefined> = new Map([
  [ENCRYPTION, undefined],
  ['--etcd-prefix', '/registry'],
  ['--etcd-servers-overrides', undefined],
  ['--service-cluster-ip-range', undefined],
  ['--storage-media-type', 'application/vnd.kubernetes.protobuf'],
]);

/** The options that name the node itself. */
const OWN_OPTION = /^--(advertise-address|name|initial-cluster(-state)?|[a-z-]+-urls)$/;
/** The options whose files a component writes. */
const OUTPUT_OPTION = /-log-path$|^--log-file$/;
/** The files that `kubeadm join` creates. */
const CREATED_FILE =
  /\/(ca|sa|front-proxy-(ca|client)|apiserver(-(etcd|kubelet)-client)?|etcd\/(server|peer))\.(crt|key|pub)$|\/(controller-manager|scheduler)\.conf$/;

export interface JoinDifferences {
  /** For people. */
  readonly differences: readonly string[];
  /** The options that all other API servers agree on, and that the new one would not have with that value. */
  readonly lacking_options: readonly string[];
}

/**
 * Returns the ways in which the probe's host would differ from the other control-plane nodes. Throws Failure
 * `task-failed` if a difference affects the stored data, or would keep a component from starting. `carriedOver` names
 * the flags of etcd that the join stores in kubeadm's configuration first.
 */
export async function compareWithOthers(
  probe: Probe,
  join: Join,
  carriedOver: readonly string[],
): Promise<JoinDifferences> {
  const [planned, present, others] = await Promise.all([
    previewManifests(probe, join),
    readManifests(probe),
    readOthers(probe, join),
  ]);
  checkStorageOptions(probe.name, planned, others);
  const model = otherHost(probe, join.controlPlane.host);
  const ofFiles = await Promise.all(
    [...planned].map(([file, text]) => compareFiles(probe, model, { path: file, text })),
  );
  const found = [...others].flatMap(([host, manifests]) =>
    differencesIn(manifests, new Map([...present, ...planned]), planned, carriedOver).map(what => ({ what, host })),
  );
  const ofManifests = [...Map.groupBy(found, ({ what }) => what)].map(
    ([what, places]) => `${probe.name} will differ from ${places.map(({ host }) => host).join(', ')} in ${what}`,
  );
  const lacking_options = await lackingOptions(planned, others, model);
  return { differences: [...ofManifests, ...ofFiles.flat()], lacking_options };
}

async function lackingOptions(
  planned: Manifests,
  others: ReadonlyMap<string, Manifests>,
  model: Probe,
): Promise<readonly string[]> {
  const optionsOf = (manifests: Manifests) => optionsIn(manifests.get(API_SERVER) ?? '');
  const own = optionsOf(planned);
  const theirs = [...others.values()].map(optionsOf);
  const common = [...(theirs[0] ?? [])].filter(([name, value]) => theirs.every(one => one.get(name) === value));
  // The options about storage are judged by their defaults, and addresses belong to one node.
  const isCompared = (name: string): boolean => !STORAGE_OPTIONS.has(name) && !/-address$|^--etcd-servers$/.test(name);
  const differing = common.filter(([name, value]) => isCompared(name) && own.get(name) !== value);
  const areAlike = await Promise.all(
    differing.map(([name, value]) => areEqualFiles(model, [value, own.get(name) ?? ''])),
  );
  return differing.flatMap(([name], index) => (areAlike[index] ? [] : name));
}

/** Two paths can lead to one file, as where /etc/kubernetes/pki is a link. */
async function areEqualFiles(host: Probe, paths: readonly [string, string]): Promise<boolean> {
  if (!paths.every(path => path.startsWith('/'))) return false;
  const [one, other] = await Promise.all(paths.map(path => checksumOn(host, path)));
  return one !== undefined && one === other;
}

const manifestsIn = (output: string): Manifests => new Map(parseSections(output).map(({ name, text }) => [name, text]));

async function readManifests(host: Probe): Promise<Manifests> {
  const out = await host.read(readCommand(['sh', '-c', READ_MANIFESTS], { timeoutMs: LIMITS.read.ms }));
  return manifestsIn(scriptOutput(out, `the manifests on ${host.name}`));
}

async function previewManifests(probe: Probe, join: Join): Promise<Manifests> {
  const options = { input: previewConfiguration(join), timeoutMs: 60_000 };
  const { stdout, stderr } = await probe.read(readCommand(['sh', '-c', PREVIEW_MANIFESTS], options));
  const manifests = manifestsIn(stdout);
  if (manifests.has(API_SERVER)) return manifests;
  throw new Failure(
    'task-failed',
    `kubeadm on ${probe.name} cannot write the manifests of a control plane: ${kubeadmError(stderr)}`,
    {
      note: 'correct that on the node, in the join configuration, or in kubeadm-config',
    },
  );
}

/** Reads the manifests of the nodes that run an API server. A node that is down is left out, because it may be the one to replace. */
async function readOthers(probe: Probe, { controlPlane }: Join): Promise<ReadonlyMap<string, Manifests>> {
  const hosts = reachableHosts(probe, probe.group(probe.cluster.group)).filter(host => host !== probe.name);
  const read = [...new Set([...hosts, controlPlane.host])].map(async host => {
    const reading = () => readManifests(otherHost(probe, host));
    const manifests = await (host === controlPlane.host ? reading() : orNothing(reading));
    return manifests?.has(API_SERVER) ? [[host, manifests] as const] : [];
  });
  return new Map((await Promise.all(read)).flat());
}

function checkStorageOptions(node: string, planned: Manifests, others: ReadonlyMap<string, Manifests>): void {
  for (const [option, usual] of STORAGE_OPTIONS) {
    const valueIn = (manifests: Manifests) => optionsIn(manifests.get(API_SERVER) ?? '').get(option) ?? usual;
    // If only some nodes have the option, the others are the ones that are wrong.
    const having = [...others].filter(([, manifests]) => valueIn(manifests) !== usual);
    const odd = (having.length > 0 ? having : [...others]).find(([, one]) => valueIn(one) !== valueIn(planned));
    if (!odd) continue;
    const [host, manifests] = odd;
    const describe = (value: string | undefined): string =>
      value === undefined ? `no ${option}` : `${option}=${value}`;
    throw new Failure(
      'task-failed',
      `the API server on ${host} has ${describe(valueIn(manifests))}, but kubeadm would give the one on ${node} ${describe(valueIn(planned))}, so they would disagree about the stored objects`,
      {
        note: `make apiServer.extraArgs and apiServer.extraVolumes agree with that manifest, using kubectl edit configmap kubeadm-config --namespace=kube-system, and copy any file that the option names to ${node}`,
      },
    );
  }
}

/** Names what another node's manifests have differently from those that the new node will have. Values may be secret. */
function differencesIn(
  other: Manifests,
  own: Manifests,
  planned: Manifests,
  carriedOver: readonly string[],
): readonly string[] {
  return [...other].flatMap(([file, text]) => {
    const written = planned.get(file);
    if (written === undefined) return own.has(file) ? [] : [`the static pod ${file}, which kubeadm does not copy`];
    const [before, after] = [text, written].map(one => parsePod({ path: file, text: one })?.image);
    const names = new Set([
      ...lostSettings(text, written),
      ...lostSettings(written, text),
      ...(before === after ? [] : ['the image']),
    ]);
    const differing = [...names].filter(
      name => !OWN_OPTION.test(name) && !carriedOver.includes(name.slice('--'.length)),
    );
    return differing.length > 0 ? [`${differing.join(', ')} of ${file}`] : [];
  });
}

/** Checks the files that a planned manifest needs, and returns those whose contents differ from the ones on `model`. */
async function compareFiles(
  probe: Probe,
  model: Probe,
  manifest: { path: string; text: string },
): Promise<readonly string[]> {
  const missing = (path: string): Failure =>
    new Failure(
      'task-failed',
      `${probe.name} has no ${path}, without which ${posix.basename(manifest.path, '.yaml')} cannot start`,
      {
        note: `kubeadm does not copy that. Copy it from ${model.name}, with its owner and its mode`,
      },
    );
  for (const path of requiredHostPaths(manifest.text))
    if ((await probe.read(readCommand(['test', '-e', path]))).code !== 0) throw missing(path);
  const mounts = parsePod(manifest)?.mounts ?? [];
  const differences: string[] = [];
  for (const [option, value] of optionsIn(manifest.text)) {
    if (!value.startsWith('/') || OUTPUT_OPTION.test(option) || CREATED_FILE.test(value)) continue;
    const path = pathOnHost(value, mounts);
    const [theirs, ours] = await Promise.all([model, probe].map(host => checksumOn(host, path)));
    if (theirs === undefined || theirs === ours) continue;
    if (ours === undefined) throw missing(path);
    if (option === ENCRYPTION)
      throw new Failure(
        'task-failed',
        `${path} on ${probe.name} differs from that on ${model.name}, so their API servers may not be able to read each other's Secrets`,
        {
          note: `copy it from ${model.name}`,
        },
      );
    differences.push(`${probe.name} differs from ${model.name} in the contents of ${path}`);
  }
  return differences;
}

/** Returns undefined unless the path is a file. */
async function checksumOn(host: Probe, path: string): Promise<string | undefined> {
  if ((await host.read(readCommand(['test', '-f', path]))).code !== 0) return undefined;
  return /[0-9a-f]{64}/.exec((await host.read(readCommand(['sha256sum', '--', path]))).stdout)?.[0];
}
