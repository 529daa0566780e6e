// Edits and compares the manifest of an API server's static pod. Sites edit it by hand, and kubeadm discards those
// edits when it regenerates the file.

import { parseDocument } from 'yaml';
import { memoize } from '../../core/cache/memoize.ts';

/** The way in which kubeadm formats YAML, so that an edit changes no other line. */
export const MANIFEST_STYLE = { indentSeq: false, lineWidth: 0 } as const;

/** Replaces the `--etcd-servers` list in a manifest and leaves everything else unchanged. */
export const withEtcdServers = (manifest: string, urls: readonly string[]): string =>
  manifest.replace(/--etcd-servers=[^\s"']*/g, () => `--etcd-servers=${urls.join(',')}`);

/**
 * Returns the names of the options, variables and mounts in the manifest `before` that are missing or different in
 * `after`.
 */
export function lostSettings(before: string, after: string): readonly string[] {
  const kept = new Set(settingsOf(after).map(({ text }) => text));
  const lost = settingsOf(before).filter(({ name, text }) => name !== '--etcd-servers' && !kept.has(text));
  return [...new Set(lost.map(({ name }) => name))];
}

interface Setting {
  /** The setting's name, which messages show because its value may be secret. */
  readonly name: string;
  readonly text: string;
}

/** A wait reads the same few manifests again and again, and parsing one costs more than all else that it does. */
const specOf = memoize(manifest => fieldOf(parseValidYaml(manifest), 'spec'));

/** Returns undefined if the text is not valid YAML. */
export function parseValidYaml(text: string): unknown {
  const document = parseDocument(text);
  return document.errors.length === 0 ? document.toJS() : undefined;
}

/** Returns the values of a manifest's options, by their names with the leading dashes. */
export function optionsIn(manifest: string): ReadonlyMap<string, string> {
  const options = settingsOf(manifest).filter(({ name }) => name.startsWith('-'));
  return new Map(options.map(({ name, text }) => [name, text.slice(name.length + 1)]));
}

/** Returns the paths on the host without which the kubelet does not start the pod. */
export function requiredHostPaths(manifest: string): readonly string[] {
  const volumes = listAt(specOf(manifest), 'volumes').map(volume => fieldOf(volume, 'hostPath'));
  const required = volumes.filter(one => ['File', 'Directory', 'Socket'].includes(String(fieldOf(one, 'type'))));
  return required.map(one => String(fieldOf(one, 'path')));
}

function settingsOf(manifest: string): readonly Setting[] {
  return listAt(specOf(manifest), 'containers').flatMap(container => {
    const words = [...listAt(container, 'command'), ...listAt(container, 'args')].map(String);
    return [
      ...optionsAmong(words),
      ...listAt(container, 'env').map(variable => ({
        name: `the variable ${fieldOf(variable, 'name')}`,
        text: JSON.stringify([fieldOf(variable, 'name'), fieldOf(variable, 'value')]),
      })),
      ...listAt(container, 'volumeMounts').map(mount => {
        const name = `the mount ${fieldOf(mount, 'mountPath')}`;
        return { name, text: name };
      }),
    ];
  });
}

/** Parses the options in a command line. A value follows its option after `=`, or as the next word. */
function optionsAmong(words: readonly string[]): readonly Setting[] {
  return words.flatMap((word, index) => {
    if (!word.startsWith('-')) return [];
    const [name = ''] = word.split('=', 1);
    const next = words[index + 1] ?? '-';
    return [{ name, text: word === name && !next.startsWith('-') ? `${name}=${next}` : word }];
  });
}

export const fieldOf = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

export function listAt(value: unknown, name: string): readonly unknown[] {
  const list = fieldOf(value, name);
  return Array.isArray(list) ? list : [];
}
