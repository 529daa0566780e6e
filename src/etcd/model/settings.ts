import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import type {
  CertificateFiles,
  EtcdSettings,
  HostSettings,
  Setting,
  ShadowedVariable,
  SourcedValue,
} from '../../core/platform/settings.ts';
import { isTrue } from './new-cluster.ts';

export type { CertificateFiles, EtcdSettings, HostSettings, Setting, SourcedValue as Sourced };

/** The raw command line, environment and working directory with which etcd is started. */
export interface Launch {
  /** The program and its arguments. */
  readonly words: readonly SourcedValue[];
  readonly environment: ReadonlyMap<string, SourcedValue>;
  readonly workingDirectory: string;
}

/**
 * Returns the settings of the running etcd, or else those of its next start. Returns undefined if the host has no etcd.
 */
export function effectiveSettings(host: HostSettings): EtcdSettings | undefined {
  return host.running ?? host.nextStart;
}

/**
 * Returns the write-ahead log directory for `dataDir` if it is not the default `member/wal`, and an empty string
 * otherwise.
 */
export function separateWalDir(settings: EtcdSettings | undefined, dataDir: string): string {
  const isSeparate = settings?.dataDir === dataDir && settings.walDir !== posix.join(dataDir, 'member/wal');
  return isSeparate ? settings.walDir : '';
}

/**
 * Parses a list of flags, such as the options of a BCM role, into values by name. One entry may contain both a flag and
 * its value.
 */
export function parseOptions(options: readonly string[]): ReadonlyMap<string, string> {
  const words = options.flatMap(option => /^(-[\w-]+)\s+(\S.*)$/s.exec(option.trim())?.slice(1) ?? [option.trim()]);
  return new Map(flagsIn(words.map(value => ({ value, file: undefined }))).map(([name, { value }]) => [name, value]));
}

/**
 * Resolves the effective settings by etcd's precedence rules. A configuration file replaces all flags and environment
 * variables. Otherwise the last occurrence of a flag wins, and a variable applies only if there is no flag.
 * `configFiles` maps paths to file contents.
 */
export function resolveSettings(launch: Launch, configFiles: ReadonlyMap<string, string>): EtcdSettings {
  // A wrapper such as `ionice` or `sh -c` may come first.
  const programAt = launch.words.findIndex(({ value }) => /^([^=]*\/)?etcd$/.test(value));
  const flags = new Map(flagsIn(launch.words.slice(programAt + 1)));
  const given = new Map([...variablesIn(launch.environment), ...flags]);
  const configFile = given.get('config-file');
  const values = configFile?.value
    ? new Map([...configIn(configFile.value, configFiles.get(configFile.value) ?? ''), ['config-file', configFile]])
    : given;

  const text = (name: string): string | undefined => values.get(name)?.value || undefined;
  const absolute = (path: string): string => posix.resolve('/', launch.workingDirectory, path);
  const path = (name: string): string | undefined => {
    const value = text(name);
    return value && absolute(value);
  };
  const certificate = (prefix: string, use = ''): CertificateFiles => ({
    cert: path(`${prefix}${use}cert-file`),
    key: path(`${prefix}${use}key-file`),
    authority: path(`${prefix}trusted-ca-file`),
  });
  const name = text('name') ?? 'default';
  const dataDir = path('data-dir') ?? absolute(`${name}.etcd`);
  return {
    program: launch.words[programAt]?.value,
    values,
    flags,
    shadowed: configFile?.value ? [] : shadowedVariables(flags, launch.environment),
    name,
    dataDir,
    walDir: path('wal-dir') ?? posix.join(dataDir, 'member/wal'),
    peerUrls: (text('initial-advertise-peer-urls') ?? 'http://localhost:2380').split(','),
    clientUrls: (text('advertise-client-urls') ?? 'http://localhost:2379').split(','),
    serverCertificate: certificate(''),
    peerCertificate: certificate('peer-'),
    clientCertificate: certificate('', 'client-'),
    peerClientCertificate: certificate('peer-', 'client-'),
  };
}

export const variableOf = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;

function shadowedVariables(
  flags: EtcdSettings['flags'],
  environment: Launch['environment'],
): readonly ShadowedVariable[] {
  return [...flags.keys()].flatMap(flag => {
    const variable = variableOf(flag);
    return environment.has(variable) ? [{ variable, flag, file: environment.get(variable)?.file }] : [];
  });
}

/**
 * Describes an option that is set by both a flag and an environment variable, which would make etcd refuse its next
 * start, with or without a systemd reload. Returns undefined if there is none.
 */
export function describeShadowing({ nextStart, afterReload }: HostSettings): string | undefined {
  const [first] = [afterReload, nextStart].flatMap(settings => settings?.shadowed ?? []);
  return (
    first &&
    `both --${first.flag} and ${first.variable} are set, the variable in ${first.file ?? 'the unit as systemd has loaded it'}`
  );
}

/**
 * Picks one of a member's own certificates for etcdctl to authenticate with. The certificate that the member presents
 * to its peers is certain to be valid for client use, so it is preferred if peers and clients share a CA.
 */
export function certificateForClients(settings: EtcdSettings): CertificateFiles {
  const { serverCertificate: server, peerCertificate: peer, clientCertificate, peerClientCertificate } = settings;
  const ofPeers = peer.authority === server.authority ? [peerClientCertificate, peer] : [];
  const { cert, key } = [...ofPeers, clientCertificate].find(files => files.cert !== undefined) ?? server;
  return { cert, key, authority: server.authority ?? peer.authority };
}

/** Returns the files with which a member connects to its peers. */
export function certificateForPeers(settings: EtcdSettings | undefined): CertificateFiles | undefined {
  if (settings?.peerClientCertificate.cert === undefined) return settings?.peerCertificate;
  return { ...settings.peerClientCertificate, authority: settings.peerCertificate.authority };
}

type Entry = readonly [name: string, setting: Setting];

/** Converts the `ETCD_*` environment variables to settings. Empty variables are skipped, as etcd does. */
function variablesIn(environment: Launch['environment']): readonly Entry[] {
  return [...environment]
    .filter(([variable, { value }]) => variable.startsWith('ETCD_') && value !== '')
    .map(([variable, written]) => [
      variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'),
      { ...written, form: 'variable' },
    ]);
}

const FLAG = /^--?([a-z][a-z0-9-]*)(?:=(.*))?$/s;

/** Parses etcd's arguments. etcd takes only flags, so any other word is the value of the preceding flag. */
function flagsIn(words: readonly SourcedValue[]): readonly Entry[] {
  return words.flatMap(({ value: word, file }, at): Entry[] => {
    const [, name, attached] = FLAG.exec(word) ?? [];
    if (name === undefined) return [];
    const next = words[at + 1]?.value;
    const separate = next === undefined || FLAG.test(next) ? 'true' : next;
    const value = attached ?? separate;
    const isSpeltOut = isTrue(value) && word !== `--${name}`;
    return [[name, { value, file, form: 'flag', ...(isSpeltOut && { word }) }]];
  });
}

/** Maps each section of a configuration file to the prefix of the corresponding flags. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ['client-transport-security', ''],
  ['peer-transport-security', 'peer-'],
]);

/** etcd reads these settings only from the sections, and ignores them at the top level. */
const ONLY_IN_SECTIONS = /^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|client-cert-auth|auto-tls)$/;

function configIn(file: string, text: string): readonly Entry[] {
  const entriesOf = (map: unknown, prefix?: string): readonly Entry[] =>
    Object.entries(typeof map === 'object' && map !== null ? map : {}).flatMap(([key, value]) => {
      const section = SECTIONS.get(key);
      if (section !== undefined) return entriesOf(value, section);
      if (value === null || (prefix === undefined && ONLY_IN_SECTIONS.test(key))) return [];
      return [[`${prefix ?? ''}${key}`, { value: String(value), file, form: 'config-file' }]];
    });
  // etcd reads YAML 1.1, in which `yes` is true. It refuses to start if the file is not valid YAML.
  const document = parseDocument(text, { version: '1.1', uniqueKeys: false });
  return document.errors.length > 0 ? [] : entriesOf(document.toJS());
}

/** Lists the certificates, keys and authorities that the settings name, each once. */
export function certificateFilesOf(settings: EtcdSettings | undefined): string[] {
  const sides = settings ? [settings.serverCertificate, settings.peerCertificate] : [];
  const paths = sides.flatMap(({ cert, key, authority }) => [cert, key, authority]);
  return [...new Set(paths)].filter(path => path !== undefined);
}
