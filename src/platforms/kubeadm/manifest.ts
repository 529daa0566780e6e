// Reads and edits the manifest of etcd's static pod. Whatever is not edited keeps its text, comments included.

import { posix } from 'node:path';
import { type Document, isScalar, isSeq, parseDocument } from 'yaml';
import { Failure } from '../../core/failure.ts';
import { keyOf } from '../../etcd/model/properties.ts';
import { type EtcdSettings, type Launch, resolveSettings, type Sourced } from '../../etcd/model/settings.ts';
import { URL_ANNOTATION } from '../../host/scripts/static-pod.ts';
import { fieldOf, listAt, MANIFEST_STYLE } from '../kubernetes/manifest.ts';
import { findPodDefect, volumeOf } from './pod-defects.ts';

export interface Manifest {
  readonly path: string;
  readonly text: string;
}

/** A host directory that is mounted into the container. */
export interface Mount {
  readonly inContainer: string;
  readonly onHost: string;
}

export interface Pod {
  readonly image: string;
  readonly launch: Launch;
  /** The fields of the pod, as strings for comparing pods. */
  readonly properties: ReadonlyMap<string, string>;
  /** The container's mounts, with the most deeply nested first. */
  readonly mounts: readonly Mount[];
  /** The client URLs in the annotation from which kubeadm learns where the member is. */
  readonly annotatedUrls: string | undefined;
  /** Set if the flags, volumes and probes contradict each other. */
  readonly defect: string | undefined;
}

/** A procedure reads the same few manifests hundreds of times, and parsing YAML takes much time and memory. */
const parsedPods = new Map<string, Pod | undefined>();
const MAX_PARSED_PODS = 64;

/** Parses a pod manifest. Returns undefined if it does not describe a pod with a command. */
export function parsePod(manifest: Manifest): Pod | undefined {
  const key = `${manifest.path}\0${manifest.text}`;
  if (parsedPods.has(key)) return parsedPods.get(key);
  if (parsedPods.size >= MAX_PARSED_PODS) parsedPods.clear();
  const pod = podIn(manifest);
  parsedPods.set(key, pod);
  return pod;
}

function podIn({ path, text }: Manifest): Pod | undefined {
  const document = parseDocument(text);
  const spec = fieldOf(document.errors.length === 0 ? document.toJS() : undefined, 'spec');
  const [container] = listAt(spec, 'containers');
  const sourced = (value: unknown): Sourced => ({ value: String(value ?? ''), file: path });
  const words = [...listAt(container, 'command'), ...listAt(container, 'args')].map(sourced);
  if (words.length === 0) return undefined;
  const variables = listAt(container, 'env').map(
    one => [String(fieldOf(one, 'name')), sourced(fieldOf(one, 'value'))] as const,
  );
  const mounts = listAt(container, 'volumeMounts').flatMap((mount): Mount[] => {
    const inContainer = fieldOf(mount, 'mountPath');
    const directory = fieldOf(fieldOf(volumeOf(spec, mount), 'hostPath'), 'path');
    if (typeof inContainer !== 'string' || typeof directory !== 'string') return [];
    const subPath = fieldOf(mount, 'subPath');
    return [{ inContainer, onHost: typeof subPath === 'string' ? posix.join(directory, subPath) : directory }];
  });
  const launch: Launch = { words, environment: new Map(variables), workingDirectory: '/' };
  const defect = findPodDefect(spec, resolveSettings(launch, new Map()));
  const annotatedUrls = document.getIn(['metadata', 'annotations', URL_ANNOTATION]);
  return {
    annotatedUrls: typeof annotatedUrls === 'string' ? annotatedUrls : undefined,
    image: String(fieldOf(container, 'image') ?? ''),
    launch,
    defect: defect && `in ${path}, ${defect}`,
    properties: propertiesOf(spec, container),
    mounts: mounts.toSorted((a, b) => b.inContainer.length - a.inContainer.length),
  };
}

/**
 * Flattens the pod for the comparison of members. The flags are compared as settings, and the values of variables are
 * left out because they may be secret.
 */
function propertiesOf(spec: unknown, container: unknown): ReadonlyMap<string, string> {
  const volumes = listAt(container, 'volumeMounts').flatMap(mount => {
    const path = fieldOf(mount, 'mountPath');
    const fields = [...fieldsOf(mount, ['name', 'mountPath']), ...fieldsOf(volumeOf(spec, mount), ['name'])];
    return fields.map(([field, value]): [string, string] => [keyOf('volume', `${field}:${path}`), value]);
  });
  const variables = listAt(container, 'env').map(one => String(fieldOf(one, 'name')));
  const helpers = [...listAt(spec, 'initContainers'), ...listAt(spec, 'containers').slice(1)];
  return new Map([
    ...fieldsOf(container, ['name', 'command', 'args', 'env', 'volumeMounts']),
    ...fieldsOf(spec, ['containers', 'initContainers', 'volumes']),
    ...volumes,
    ...variables.map((name): [string, string] => [`env.${name}`, 'set']),
    ...helpers.map((one): [string, string] => [
      keyOf('container', String(fieldOf(one, 'name'))),
      String(fieldOf(one, 'image')),
    ]),
  ]);
}

function fieldsOf(mapping: unknown, skipped: readonly string[]): readonly [string, string][] {
  const fields = Object.entries(mapping ?? {}).filter(([name]) => !skipped.includes(name));
  return fields.flatMap(([name, value]) => leavesOf(name, value));
}

function leavesOf(path: string, value: unknown): readonly [string, string][] {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object') return [[path, String(value)]];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(`${path}.${key}`, inner));
}

/** Explains why `parsePod` does not accept a manifest. */
export function whyMalformed({ path, text }: Manifest): string {
  const [error] = parseDocument(text).errors;
  if (error) return `${path} is not valid YAML (line ${error.linePos?.[0].line})`;
  return `${path} does not describe a pod with a command`;
}

/** Translates a path in the container. One outside of all mounts is returned as it is. */
export function pathOnHost(path: string, mounts: readonly Mount[]): string {
  const mount = mounts.find(({ inContainer }) => `${path}/`.startsWith(posix.join(inContainer, '/')));
  return mount ? posix.resolve(mount.onHost, posix.relative(mount.inContainer, path)) : path;
}

/**
 * Resolves etcd's settings, translating container paths to host paths. Common guides restore a snapshot into a new
 * directory and change only the volume, so `--data-dir` alone would point to the old data.
 */
export function settingsOnHost(launch: Launch, mounts: readonly Mount[]): EtcdSettings {
  const translate = ({ value, file }: Sourced): Sourced => ({
    value: value.replace(/(?<=^|^--?[\w-]+=)\/.*$/s, path => pathOnHost(path, mounts)),
    file,
  });
  const environment = new Map([...launch.environment].map(([name, value]) => [name, translate(value)]));
  return resolveSettings({ ...launch, words: launch.words.map(translate), environment }, new Map());
}

/** Maps flag names, without their leading dashes, to values. A null value removes the flag. */
export type Flags = Readonly<Record<string, string | null>>;

/** Returns the manifest's YAML with these flags applied. It is unchanged if it already has them. */
export function withFlags({ path, text }: Manifest, flags: Flags): string {
  const document = parseDocument(text);
  const lists = ['command', 'args'].map(key => document.getIn(['spec', 'containers', 0, key])).filter(isSeq);
  const last = lists.at(-1);
  if (!last) throw new Failure('task-failed', `${path} is not the manifest of a pod with a command`);
  const original = document.toString(MANIFEST_STYLE);
  for (const [name, value] of Object.entries(flags)) {
    const wanted = value === null ? undefined : `--${name}=${value}`;
    const isPresent = lists.map(list => replaceFlag(document, list.items, name, wanted)).includes(true);
    if (!isPresent && wanted !== undefined) last.add(document.createNode(wanted));
  }
  const edited = document.toString(MANIFEST_STYLE);
  return edited === original ? text : edited;
}

/**
 * Replaces or removes a flag in place, with its value if that is the next word. Returns false if the flag is not among
 * the items.
 */
function replaceFlag(document: Document, items: unknown[], name: string, wanted: string | undefined): boolean {
  const wordAt = (index: number): string => {
    const item = items[index];
    return isScalar(item) ? String(item.value) : '-';
  };
  const places = [...items.keys()].filter(index => /^--?([^=]+)/.exec(wordAt(index))?.[1] === name);
  for (const index of places.toReversed()) {
    if (wordAt(index) === wanted) continue;
    const hasSeparateValue = !wordAt(index).includes('=') && !wordAt(index + 1).startsWith('-');
    items.splice(index, hasSeparateValue ? 2 : 1, ...(wanted === undefined ? [] : [document.createNode(wanted)]));
  }
  return places.length > 0;
}
