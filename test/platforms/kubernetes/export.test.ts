// What an export makes of the objects that an API server has returned.
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { exportOf } from '../../../src/platforms/kubernetes/export/files.ts';
import { parseExport } from '../../../src/platforms/kubernetes/export/objects.ts';

const object = (apiVersion: string, kind: string, name: string, rest: object = {}, metadata: object = {}) => ({
  ...{ apiVersion, kind, status: { phase: 'Running' }, ...rest },
  metadata: { name, namespace: 'shop', uid: 'old', resourceVersion: '7', finalizers: ['hold'], ...metadata },
});
const ownedBy = (kind: string) => ({ ownerReferences: [{ kind, name: 'owner', uid: 'old', controller: true }] });

const section = (name: string, json: string): string => `${name} ${gzipSync(json).toString('base64')}\n`;
const list = (items: readonly object[]): string => JSON.stringify({ kind: 'List', items });

function exported(objects: readonly object[], names: readonly string[] = [], more = '') {
  const { files, ...report } = exportOf(parseExport(section('objects', list(objects)) + more), names);
  const bodies = [...files.values()].flatMap(text =>
    parseAllDocuments(text, { version: '1.1' }).map(one => one.toJS()),
  );
  return { ...report, paths: [...files.keys()], text: [...files.values()].join(''), bodies };
}

test('the files are in the order of creation, and nothing ties their objects to the old ones', () => {
  const { paths, text } = exported([
    object('apps/v1', 'Deployment', 'web'),
    object('example.com/v1', 'Secret', 'custom', {}, { ownerReferences: [{ kind: 'Deployment', uid: 'old' }] }),
    object('v1', 'Secret', 'database'),
    object('v1', 'Namespace', 'shop', {}, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
  ]);
  expect(paths).toEqual([
    '01-namespace.yaml',
    '07-secret.yaml',
    '14-secret.example.com.yaml',
    '17-deployment.apps.yaml',
  ]);
  expect(text).not.toMatch(/old|resourceVersion|ownerReferences|finalizers|status|deletion/);
});

test.each([
  [object('v1', 'Pod', 'web-1', {}, ownedBy('ReplicaSet')), /made by its ReplicaSet/],
  [object('v1', 'Pod', 'once', { status: { phase: 'Succeeded' } }), /would run again/],
  [object('batch/v1', 'Job', 'migrate'), /would run again/],
  [object('v1', 'Secret', 'token', { type: 'kubernetes.io/service-account-token' }), /bound to the UID/],
  [object('v1', 'ServiceAccount', 'default'), /by itself/],
])('$kind $metadata.name is left out with a reason, unless it is named', (one, why) => {
  expect(exported([one])).toMatchObject({ objectCount: 0, leftOut: [expect.stringMatching(why)] });
  expect(exported([one], [one.metadata.name]).objectCount).toBe(1);
});

test('a Secret that an operator has made is exported, because its contents cannot be made again', () => {
  const { objectCount, toDo } = exported([object('v1', 'Secret', 'database', {}, ownedBy('Postgres'))]);
  expect([objectCount, toDo]).toEqual([1, [expect.stringContaining('belonged to the Postgres owner')]]);
});

test('a Service loses its address unless it is headless, and keeps the Endpoints that were written by hand', () => {
  const { bodies } = exported([
    object('v1', 'Service', 'web', { spec: { clusterIP: '10.0.0.9', clusterIPs: ['10.0.0.9'], selector: {} } }),
    object('v1', 'Service', 'external', { spec: { clusterIP: 'None' } }),
    ...['web', 'external'].map(name => object('v1', 'Endpoints', name)),
  ]);
  expect(bodies.map(({ kind, metadata, spec }) => [kind, metadata.name, spec?.clusterIP])).toEqual([
    ['Service', 'web', undefined],
    ['Service', 'external', 'None'],
    ['Endpoints', 'external', undefined],
  ]);
});

test('a claim comes with its own volume, and with a warning if that was to be deleted', () => {
  const spec = { persistentVolumeReclaimPolicy: 'Delete', claimRef: { name: 'data', uid: 'old' } };
  const volumes = section(
    'volumes',
    list(['disk', 'other'].map(name => object('v1', 'PersistentVolume', name, { spec }))),
  );
  const { paths, text, toDo } = exported(
    [object('v1', 'PersistentVolumeClaim', 'data', { spec: { volumeName: 'disk' } })],
    [],
    volumes,
  );
  expect(paths).toEqual(['10-persistentvolumeclaim.yaml', 'volumes/disk.yaml']);
  expect([text.includes('old'), toDo]).toEqual([false, [expect.stringContaining('the data may be gone')]]);
});

test('values keep their meaning for kubectl', () => {
  const data = { answer: 'no', mode: '0644', time: '12:30', date: '2026-01-01', lines: ' two\n\nlines \n', '<<': 'y' };
  expect(exported([object('v1', 'ConfigMap', 'texts', { data })]).bodies[0].data).toEqual(data);
  expect(exported([object('v1', 'ConfigMap', 'odd', { data: { a: '0o17', b: 'x\n\u2028' } })]).text).toMatch(
    /"0o17".*\\u2028/s,
  );
  const json = '{"kind":"Counter","apiVersion":"a.b/v1","spec":{"count":9007199254740993}}';
  expect([...exportOf(parseExport(section('objects', json)), []).files.values()].join()).toContain(
    'count: 9007199254740993',
  );
});

test('a forged kind cannot choose the place of its file', () => {
  expect(exported([object('v1', '../../etc/cron.d/x', 'x')]).paths).toEqual(['14-.._.._etc_cron.d_x.yaml']);
});
