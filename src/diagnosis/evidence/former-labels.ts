/** The labels under which records up to format 7 stored properties, each with the key that replaces it. */
const FORMER_LABELS: readonly (readonly [RegExp, string])[] = [
  [/^the (drop-in|variable|container) /, '$1:'],
  [/^the limit on /, 'limit:'],
  [/^the trusted authorities$/, 'authorities:trusted'],
  [/^the ([\w ]{1,20}) of the peer certificate$/, 'peer-certificate:$1'],
  [/^the ([\w ]{1,20}) of the certificate$/, 'certificate:$1'],
  [/^(\S+) of the kubelet$/, 'kubelet:$1'],
  [/^(\S+) of the API server$/, 'api-server:$1'],
  [/^(\S+) of the volume at /, 'volume:$1:'],
];

export function keyOfFormerLabel(label: string): string {
  const [pattern, key] = FORMER_LABELS.find(([one]) => one.test(label)) ?? [];
  return pattern && key ? label.replace(pattern, key) : label;
}
