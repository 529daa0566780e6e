// The keys of the properties in which members are compared. Keys are stored, and their labels are only shown.
//
// A flag, a path and a directive of a unit or a field of a pod are their own keys. All others have the form `SOURCE:NAME`.

const LABELS = {
  'drop-in': name => `the drop-in ${name}`,
  limit: name => `the limit on ${name}`,
  variable: name => `the variable ${name}`,
  version: name => `the ${name} version`,
  authorities: name => `the ${name} authorities`,
  certificate: name => `the ${name} of the certificate`,
  'peer-certificate': name => `the ${name} of the peer certificate`,
  kubelet: name => `${name} of the kubelet`,
  'api-server': name => `${name} of the API server`,
  container: name => `the container ${name}`,
  volume: name => name.replace(/^([^:]*):/, '$1 of the volume at '),
} satisfies Record<string, (name: string) => string>;

type Prefix = keyof typeof LABELS;
export type Source = Prefix | 'flag' | 'file' | 'directive';

const isPrefix = (text: string): text is Prefix => Object.hasOwn(LABELS, text);

export const keyOf = (source: Prefix, name: string): string => `${source}:${name}`;

export function sourceOf(key: string): Source {
  const [prefix = ''] = key.split(':', 1);
  if (isPrefix(prefix)) return prefix;
  if (key.startsWith('--')) return 'flag';
  return key.startsWith('/') ? 'file' : 'directive';
}

export const nameOf = (key: string): string => (isPrefix(sourceOf(key)) ? key.slice(key.indexOf(':') + 1) : key);

export function describeProperty(key: string): string {
  const source = sourceOf(key);
  return isPrefix(source) ? LABELS[source](nameOf(key)) : key;
}

export const isOfCertificate = (key: string): boolean =>
  ['certificate', 'peer-certificate', 'authorities'].includes(sourceOf(key));
