// Tests how an export transforms the objects that an API server has returned.
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { exportOf } from '../../../src/platforms/kubernetes/export/files.ts';
import { parseExport, type Selection } from '../../../src/platforms/kubernetes/export/objects.ts';

const object = (apiVersion: string, kind: string, name: string, rest: object = {}, metadata: object = {}) => ({
  ...{ apiVersion, kind, status: { phase: 'Running' }, ...rest },
  metadata: { name, namespace: 'shop', uid: 'old', resourceVersion: '7', finalizers: ['hold'], ...metadata },
});
const ownedBy = (kind: string) => ({ ownerReferences: [{ kind, name: 'owner', uid: 'old', controller: true }] });

const RESOURCES = ['secrets v1 true Secret', 'configmaps cm v1 true ConfigMap', 'widgets example.com/v1 true Widget'];

const linesOf = (word: string, objects: readonly object[]): string[] =>
  objects.map(one => `${word} ${JSON.stringify(one)}`);

/** `more` are further lines of the script. */
async function exported(objects: readonly object[], selection: Partial<Selection> = {}, more: readonly string[] = []) {
  const read = await parseExport([...RESOURCES.map(row => `resource ${row}`), ...linesOf('object', objects), ...more]);
  const { files, ...report } = exportOf(read, { namespace: 'shop', kinds: [], names: [], ...selection });
  const bodies = [...files.values()].flatMap(text =>
    parseAllDocuments(text, { version: '1.1' }).map(one => one.toJS()),
  );
  return { ...report, paths: [...files.keys()], text: [...files.values()].join(''), bodies };
}

test('an export orders its files for creation, and drops the references to the old objects', async () => {
  const { paths, text } = await exported([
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
])('$kind $metadata.name is left out with a reason, unless it is named', async (one, why) => {
  expect(await exported([one])).toMatchObject({ objectCount: 0, leftOut: [expect.stringMatching(why)] });
  expect((await exported([one], { names: [one.metadata.name] })).objectCount).toBe(1);
});

test('a Secret that an operator has made is exported, because its contents cannot be made again', async () => {
  const { objectCount, toDo } = await exported([object('v1', 'Secret', 'database', {}, ownedBy('Postgres'))]);
  expect([objectCount, toDo]).toEqual([1, [expect.stringContaining('belonged to the Postgres owner')]]);
});

test('a Service loses its address unless it is headless, and keeps the Endpoints that were written by hand', async () => {
  const { bodies } = await exported([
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

test('an export includes the volume of a claim, and warns if that volume was to be deleted', async () => {
  const spec = { persistentVolumeReclaimPolicy: 'Delete', claimRef: { name: 'data', uid: 'old' } };
  const volumes = linesOf(
    'volume',
    ['disk', 'other'].map(name => object('v1', 'PersistentVolume', name, { spec })),
  );
  const { paths, text, toDo } = await exported(
    [object('v1', 'PersistentVolumeClaim', 'data', { spec: { volumeName: 'disk' } })],
    {},
    volumes,
  );
  expect(paths).toEqual(['10-persistentvolumeclaim.yaml', 'volumes/disk.yaml']);
  expect([text.includes('old'), toDo]).toEqual([false, [expect.stringContaining('the data may be gone')]]);
});

test('exported values keep their meaning when kubectl reads them', async () => {
  const data = { answer: 'no', mode: '0644', time: '12:30', date: '2026-01-01', lines: ' two\n\nlines \n', '<<': 'y' };
  expect((await exported([object('v1', 'ConfigMap', 'texts', { data })])).bodies[0].data).toEqual(data);
  expect((await exported([object('v1', 'ConfigMap', 'odd', { data: { a: '0o17', b: 'x\n\u2028' } })])).text).toMatch(
    /"0o17".*\\u2028/s,
  );
  const json = '{"kind":"Counter","apiVersion":"a.b/v1","spec":{"count":9007199254740993}}';
  expect((await exported([], {}, [`object ${json}`])).text).toContain('count: 9007199254740993');
});

test('a forged `kind` cannot control the path of an exported file', async () => {
  expect((await exported([object('v1', '../../etc/cron.d/x', 'x')])).paths).toEqual(['14-.._.._etc_cron.d_x.yaml']);
});

const SECRET = object('v1', 'Secret', 'database');
const KEYS = [
  'secrets/shop/database',
  'configmaps/shop/settings',
  'example.com/widgets/shop/blue',
  'events/shop/web.1',
  'secrets/other/shop',
  'namespaces/shop',
].map(key => `key ${key}`);

test.each<[Partial<Selection>, string | undefined]>([
  [{}, 'configmaps/shop/settings, example.com/widgets/shop/blue'],
  [{ kinds: ['secrets'] }, undefined],
  [{ kinds: ['secrets', 'cm'] }, 'configmaps/shop/settings'],
  [{ kinds: ['Widget.v1.example.com'] }, 'example.com/widgets/shop/blue'],
  [{ kinds: ['secrets'], namespace: '' }, 'secrets/other/shop'],
  [{ names: ['database'] }, undefined],
])('if an export of %j has read only a Secret, it reports these keys as missing: %s', async (selection, missing) => {
  const { errors } = await exported([SECRET], selection, KEYS);
  expect(errors).toEqual(missing ? [`the snapshot has keys whose objects were not read: ${missing}`] : []);
});

test('an export treats any failure of kubectl as an error, whatever the message', async () => {
  const refused = 'The connection to the server 127.0.0.1:6443 was refused';
  const { errors } = await exported([SECRET], {}, ['object {"kind":"Sec', `error ${refused}`]);
  expect(errors).toEqual([expect.stringContaining('only a part'), refused]);
});

test('a namespace that was being deleted is an error, unless all objects were named and found', async () => {
  const namespace = linesOf('namespace', [
    object('v1', 'Namespace', 'shop', {}, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
  ]);
  const told = [expect.stringMatching(/already being deleted.*before 2026-01-01T00:00:00Z/)];
  expect((await exported([SECRET], {}, namespace)).errors).toEqual(told);
  expect((await exported([SECRET], { kinds: ['secrets'] }, namespace)).errors).toEqual(told);
  expect(await exported([SECRET], { names: ['database'] }, namespace)).toMatchObject({ errors: [], toDo: told });
});

test('an export lists the fields that it drops, unless Kubernetes sets them again', async () => {
  const spec = { group: 'example.com', names: { kind: 'Widget' } };
  const definition = linesOf('definition', [{ metadata: { name: 'widgets.example.com' }, spec }]);
  const objects = [
    object('example.com/v1', 'Widget', 'blue', {}, { ownerReferences: [{ kind: 'Deployment', name: 'web' }] }),
    object('v1', 'PersistentVolumeClaim', 'data', {}, { finalizers: ['kubernetes.io/pvc-protection'] }),
    object('v1', 'Pod', 'debug', { spec: { nodeName: 'gpu1' } }, { finalizers: [] }),
  ];
  expect((await exported(objects, {}, [...definition, 'key events/shop/web.1'])).leftOut).toEqual([
    'the finalizer hold, of Widget blue',
    'the reference to the owner Deployment web, of Widget blue',
    'the status, of Widget blue',
    'the place on the node gpu1, of Pod debug',
    expect.stringMatching(/^1 Events/),
  ]);
});

test('an export gives a command that restores the settings of the default service account', async () => {
  const account = object(
    'v1',
    'ServiceAccount',
    'default',
    { automountServiceAccountToken: false },
    { annotations: { role: 'reader' } },
  );
  expect((await exported([account])).toDo).toEqual([
    expect.stringContaining('{"automountServiceAccountToken":false,"metadata":{"annotations":{"role":"reader"}}}'),
  ]);
  expect((await exported([object('v1', 'ServiceAccount', 'default')])).toDo).toEqual([]);
});

test('objects of one type go into several files if they are large', async () => {
  const data = { a: 'x'.repeat(3 * 2 ** 20) };
  const { paths, bodies } = await exported(['a', 'b', 'c'].map(name => object('v1', 'Secret', name, { data })));
  expect([paths.toSorted(), bodies.length]).toEqual([['07-secret+2.yaml', '07-secret.yaml'], 3]);
});

test('an export from all namespaces names the namespace of what it leaves out', async () => {
  const { leftOut } = await exported([object('batch/v1', 'Job', 'migrate')], { namespace: '', kinds: ['jobs'] });
  expect(leftOut).toEqual(['Job migrate in shop: it would run again']);
});
