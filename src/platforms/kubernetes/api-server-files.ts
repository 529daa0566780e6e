// Finds the program and the files of a host's API server, which sees other paths if it runs in a container.

import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { readText } from '../../host/read-file.ts';
import { MANIFEST, STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { FIND_IMAGE_PROGRAM } from '../../host/scripts/static-pod.ts';
import { type Pod, parsePod, pathOnHost } from '../kubeadm/manifest.ts';
import type { ApiServer } from './api-server.ts';

async function readPod(host: Probe, { runsAs, isEnabled }: ApiServer): Promise<Pod | undefined> {
  if (runsAs !== 'static pod') return undefined;
  const path = isEnabled ? MANIFEST : STOPPED_MANIFEST;
  return parsePod({ path, text: (await readText(host, path)) ?? '' });
}

/** Returns the host's file with the keys for encryption at rest, or undefined if the API server uses none. */
export async function findEncryptionConfig(host: Probe, server: ApiServer): Promise<string | undefined> {
  const path = server.options.get('encryption-provider-config');
  return path && pathOnHost(path, (await readPod(host, server))?.mounts ?? []);
}

/** Returns a path at which the host can run the API server's program, or undefined if there is none. */
export async function findApiServerProgram(host: Probe, server: ApiServer): Promise<string | undefined> {
  const image = (await readPod(host, server))?.image;
  if (image) {
    const argv = ['sh', '-c', FIND_IMAGE_PROGRAM, 'find', 'kube-apiserver', image, '', '/', ''];
    const inImage = (await host.read(readCommand(argv, { timeoutMs: 60_000 }))).stdout.trim();
    if (inImage !== '') return inImage;
  }
  return server.pid === undefined ? undefined : `/proc/${server.pid}/exe`;
}
