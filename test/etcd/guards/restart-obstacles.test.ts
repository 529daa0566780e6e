// Which obstacles to a member's next start make the guard refuse a restart, a reboot or a start.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { FILE_BYTES } from '../../../src/host/read-command.ts';
import { INSPECT_START } from '../../../src/host/scripts/inspections.ts';
import { OLD_DATA } from '../../../src/host/scripts/read-member-data.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import {
  type Event,
  fails,
  type Row,
  type Scene,
  service,
  start,
  stopped,
  verdictIs,
  verdictOn,
  warningsOn,
} from './in-memory.ts';

const restart = service('restart', 'node003');
const reboot = service('restart', 'node003', { reboots: true });
const BCM = { platform: 'bcm' } as const;

const withoutData: Event = cluster => cluster.machine('node003').disk.remove('/var/lib/etcd/member');
const configured =
  (flags: Readonly<Record<string, string>>): Event =>
  cluster =>
    setFlags(cluster.machine('node003'), flags);
const installed =
  (installedVersion: string): Event =>
  cluster =>
    Object.assign(cluster.machine('node003'), { installedVersion });
const inspectionPrints =
  (facts: string): Event =>
  cluster => {
    const findCommand = (argv: readonly string[]) => (argv[2] === INSPECT_START ? () => facts : undefined);
    Object.assign(cluster, { platform: { ...cluster.platform, findCommand } });
  };

test('a restart of two voters together is refused if one of them would not start again', async () => {
  const both = service('restart', 'node002 node003');
  expect(await verdictOn(both, { events: [configured({ 'snapshot-count': 'many' })] })).toBe(
    'no-snapshot, cannot-start',
  );
  expect(await verdictOn(both)).toBe('no-snapshot');
});

describe('a restart with new settings', () => {
  const events = [configured({ 'snapshot-count': '5000' })];

  test.each<Row>([
    ['is permitted if the installed etcd accepts them', restart, { events }, 'fragile'],
    ['is refused if they cannot be tried', restart, { events, failing: fails('node003', 'try-settings') }, 'unseen'],
  ])('%s', verdictIs);
});

describe('a member whose settings the installed etcd rejects', () => {
  const events = [configured({ 'snapshot-count': 'many' })];
  const withNewRole = service('restart', 'node003', { roleOptions: { node003: [] } });

  test.each<Row>([
    ['is not restarted', restart, { events }, 'cannot-start'],
    ['may be restarted by a role that rewrites its settings', withNewRole, { events }, 'fragile'],
    [
      'is not restarted by such a role if its data are gone too',
      withNewRole,
      { events: [...events, withoutData] },
      'cannot-start',
    ],
  ])('%s', verdictIs);
});

describe('under BCM, which issues only the certificates and keys of a member anew, a stop', () => {
  const without = (flag: string): Scene => ({
    cluster: BCM,
    events: [cluster => cluster.machine('node003').disk.remove(cluster.machine('node003').etcdFlags.get(flag) ?? '')],
  });
  const stop = service('stop', 'node003');

  test.each<Row>([
    ['is permitted if the key is missing', stop, without('key-file'), 'fragile'],
    ['is refused if the authority is missing', stop, without('trusted-ca-file'), 'cannot-start'],
  ])('%s', verdictIs);
});

describe('a reboot', () => {
  const disabled: Event = cluster => cluster.machine('node003').enabledUnits.clear();
  const reinstalledAtBoot: Event = cluster =>
    cluster.cmsh('device; use node003; set installmode FULL; set datanode no; commit');

  test.each<Row>([
    ['is permitted if the unit is enabled', reboot, {}, 'fragile'],
    ['is refused if the unit is disabled', reboot, { events: [disabled] }, 'cannot-start'],
    ['is permitted if the platform has no unit to enable', reboot, { cluster: { platform: 'local' } }, 'fragile'],
    ['is permitted if BCM keeps the data at the boot', reboot, { cluster: BCM }, 'fragile'],
    ['is refused if BCM would wipe the disk', reboot, { cluster: BCM, events: [reinstalledAtBoot] }, 'cannot-start'],
  ])('%s', verdictIs);
});

describe('the start of a stopped member whose data are of etcd 3.5', () => {
  const database = gunzipSync(readFileSync(new URL('../model/promoted.db.gz', import.meta.url)));

  /** The in-memory databases record no version, so the hosts answer with one that a real etcd has written. */
  const withRealDatabase: Event = cluster => {
    const findCommand = ([, , script, , , position, length]: readonly string[]) => {
      if (script === OLD_DATA) return () => '';
      if (script !== FILE_BYTES) return undefined;
      return () => database.subarray(Number(position)).subarray(0, Number(length)).toString('base64');
    };
    Object.assign(cluster, { platform: { ...cluster.platform, findCommand } });
  };

  async function verdictOnStart(version: string, ...events: readonly Event[]): Promise<string> {
    const scene = { cluster: { version }, events: [stopped('node003'), ...events, withRealDatabase] };
    return await verdictOn(start('node003'), scene);
  }

  test.each([
    ['is refused if it skips a minor version', '3.5.32', '3.7.1', 'version-change'],
    ['is refused if it goes back a minor version', '3.5.32', '3.4.13', 'version-change'],
    [
      'is refused with 3.6 if the other members run a 3.5 that is too old for that',
      '3.5.16',
      '3.6.1',
      'version-change',
    ],
    ['is permitted with 3.6 if they run a recent 3.5', '3.5.32', '3.6.1', 'safe'],
    ['is permitted with an older patch version', '3.5.32', '3.5.16', 'safe'],
  ])('%s', async (_, running, next, verdict) => {
    expect(await verdictOnStart(running, installed(next))).toBe(verdict);
  });

  test('is refused if it skips a minor version while no member answers', async () => {
    expect(await verdictOnStart('3.5.32', stopped('node001', 'node002'), installed('3.7.1'))).toBe('version-change');
  });
});

describe('a login without root, which cannot inspect the next start,', () => {
  const uninspected = inspectionPrints('');

  test.each<Row>([
    ['may stop a member', service('stop', 'node003'), { events: [uninspected] }, 'fragile'],
    ['may start a member', start('node003'), { events: [stopped('node003'), uninspected] }, 'safe'],
  ])('%s', verdictIs);
});

test('a member whose new etcd crashes counts as unable to start, although its version cannot be read', async () => {
  const events = [inspectionPrints('program=other\ncrashing=/usr/bin/etcd\nend=yes\n')];
  expect(await verdictOn(restart, { events, failing: fails('node003', 'etcd') })).toBe('cannot-start');
});

test('the plan has no warning about a broken member that the platform would not restart', async () => {
  const risk = service('stop', 'node002', { mayRestart: { by: 'BCM', hosts: ['node001'], withinMs: 1 } });
  expect(await warningsOn(risk, { events: [withoutData], assumed: [] })).toEqual([]);
});
