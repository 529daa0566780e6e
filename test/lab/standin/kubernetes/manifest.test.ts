import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  apiServerManifest,
  clusterConfiguration,
  initConfiguration,
  manifestFrom,
} from '../../../../src/lab/standin/kubernetes/manifest.ts';

const pki = '/etc/kubernetes/pki/research';
const urls = ['https://10.141.0.1:5001', 'https://10.141.0.2:5001'];

test('the manifest runs kube-apiserver with the list of etcd servers', () => {
  const { command } = parse(apiServerManifest('10.141.0.1', urls, pki)).spec.containers[0];
  expect(command[0]).toBe('kube-apiserver');
  expect(command).toContain(`--etcd-servers=${urls.join(',')}`);
});

test('the manifest can be made again from the configuration on the host', () => {
  const init = initConfiguration({ name: 'node001', ip: '10.141.0.1' }, clusterConfiguration(urls, pki));
  expect(manifestFrom(init)).toBe(apiServerManifest('10.141.0.1', urls, pki));
  expect(manifestFrom('')).toBeUndefined();
  expect(manifestFrom(initConfiguration({ name: 'node001', ip: '10.141.0.1' }, ''))).toBeUndefined();
});
