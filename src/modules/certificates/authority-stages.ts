// The changes of files that make up each stage of a rotation, and those that take the first two stages back.

import type { X509Certificate } from 'node:crypto';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { timestamp } from '../../core/units/times.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { installArgv, installFilesArgv } from '../../host/install-file.ts';
import { withoutReadCache } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { readAccess, readText } from '../../host/read-file.ts';
import { pause } from '../../host/retry.ts';
import { certificatesIn, nextKeyOf, recordOf } from '../../platforms/pki/authority.ts';
import { requestArgv, requestLike, selfSignArgv } from '../../platforms/pki/request.ts';
import {
  type CertificateOnHost,
  isExtension,
  isRenewable,
  issuedByOld,
  type KeyPlace,
  lackingNext,
  newKeyAt,
  type Rotation,
  trustingNext,
  trustingOld,
  withoutCertificate,
} from '../../platforms/pki/rotation.ts';
import { runChecked } from '../common/run-checked.ts';
import { reissue } from './reissue.ts';

/** The change of one file. */
export interface FileStep {
  readonly host: string;
  readonly path: string;
  readonly after: string;
  /** True if etcd or one of its clients reads the file. */
  readonly isRead: boolean;
  /** Makes the change on the step's own host. */
  run(host: Host): Promise<unknown>;
}

interface Goal {
  readonly extend: boolean;
  readonly days: number;
}

const DAY_MS = 86_400_000;
const LONGEST_WAIT_MS = 300_000;

export const STAGES = {
  // The new key is stored wherever the old one is, so that the loss of one host does not take it away.
  created(rotation: Rotation, goal: Goal): readonly FileStep[] {
    const { next, home, keys } = rotation;
    const after = `${goal.extend ? 'the old key' : 'a new authority'}, for ${goal.days} days`;
    const creation = besideKey(home, after, host => create(host, rotation, goal));
    const copies = keys
      .filter(place => place !== home || next !== undefined)
      .filter(({ isNext, hasNextKey, hasRecord }) => !next || (!isNext && !(hasNextKey && hasRecord)))
      .map(place => besideKey(place, `copied from ${home.probe.name}`, host => copyTo(host, place, rotation, goal)));
    return next ? copies : [creation, ...copies];
  },

  trusted: (rotation: Rotation, { extend }: Goal): readonly FileStep[] =>
    lackingNext(rotation).map(file =>
      editOf(file, extend ? 'the extended authority' : 'both authorities', text =>
        withCertificate(extend ? withoutCertificate(text, rotation.old) : text, rotation.next),
      ),
    ),

  issued(rotation: Rotation, { extend }: Goal): readonly FileStep[] {
    const { home, next } = rotation;
    const authority = { host: home.probe.name, key: newKeyAt(home), certificate: next?.toString() ?? '' };
    return (extend ? [] : issuedByOld(rotation).filter(isRenewable)).map(file => ({
      host: file.probe.name,
      path: file.path,
      after: `issued by the new authority${file.user ? `, for ${file.user}` : ''}`,
      isRead: true,
      run: host => reissue(host, file, authority),
    }));
  },

  // Replace the CA keys first, because a file that trusts only the new CA must not be stored beside the old key.
  dropped(rotation: Rotation, { extend }: Goal): readonly FileStep[] {
    const keys = (extend ? [] : rotation.keys.filter(({ isNext }) => !isNext)).map(
      ({ key, probe }): FileStep => ({
        host: probe.name,
        path: key,
        after: 'the key of the new authority',
        isRead: false,
        run: async host => await runChecked(host, installArgv(key), { input: await readNewKey(host, rotation) }),
      }),
    );
    const files = trustingOld(rotation).map(file =>
      editOf(file, 'without the old authority', text => withoutCertificate(text, rotation.old)),
    );
    return [...keys, ...files];
  },

  finished: ({ keys, next }: Rotation): readonly FileStep[] =>
    keys
      .filter(({ hasRecord, hasNextKey }) => !next || hasRecord || hasNextKey)
      .map(place =>
        besideKey(place, 'removed', host =>
          runChecked(host, ['rm', '-f', '--', recordOf(place.key), nextKeyOf(place.key)]),
        ),
      ),
};

export const REVERSALS = {
  // While a host trusts the new authority, its record is kept: a later run finishes the rotation with it.
  created: (rotation: Rotation): readonly FileStep[] =>
    trustingNext(rotation).length > 0 ? [] : STAGES.finished(rotation),

  trusted(rotation: Rotation): readonly FileStep[] {
    const { old, next } = rotation;
    return trustingNext(rotation).map(file =>
      editOf(file, 'without the new authority', text => {
        const others = next ? withoutCertificate(text, next) : text;
        return isExtension(rotation) ? withCertificate(others, old) : others;
      }),
    );
  },
};

const besideKey = ({ probe, key }: KeyPlace, after: string, run: FileStep['run']): FileStep => ({
  host: probe.name,
  path: recordOf(key),
  after,
  isRead: false,
  run,
});

const editOf = ({ probe, path }: CertificateOnHost, after: string, edit: (text: string) => string): FileStep => ({
  host: probe.name,
  path,
  after,
  isRead: true,
  run: async host => await runChecked(host, installArgv(path), { input: edit(await mustRead(host, path)) }),
});

/** Hosts may share the file, in which case it has the certificate already. */
function withCertificate(text: string, certificate: X509Certificate | undefined): string {
  const others = certificate ? withoutCertificate(text, certificate) : text;
  return `${others.trimEnd()}\n${certificate ?? ''}`.trimStart();
}

async function mustRead(host: Host, path: string): Promise<string> {
  const text = await readText(host, path);
  if (text === undefined) throw new Failure('unknown-state', `${path} on ${host.name} has disappeared`);
  return text;
}

const readNewKey = (host: Host, { home }: Rotation): Promise<string> =>
  mustRead(otherHost(host, home.probe.name), newKeyAt(home));

async function create(host: Host, rotation: Rotation, { extend, days }: Goal): Promise<void> {
  const { old, home } = rotation;
  const certificate = extend ? await extended(host, rotation, days) : await newAuthority(host, rotation, days);
  await writeBesideKey(host, home, recordOf(home.key), { mode: '644', input: `${certificate}${old}` });
}

async function newAuthority(host: Host, { old, home }: Rotation, days: number): Promise<string> {
  const like = requestLike(old);
  const nowMs = host.clock.now();
  // The name gets a timestamp, so that clients that select a CA by name can distinguish the new one from the old.
  const named = like.subject.includes('/CN=') ? like.subject : `${like.subject}/CN=etcd-ca`;
  const subject = named.replace(/(\/CN=(?:\\.|[^\\/+])*?)(-\d{14})?(?=[/+]|$)/, `$1-${timestamp(nowMs)}`);
  const input = await runChecked(host, requestArgv(nextKeyOf(home.key), { ...like, subject }));
  return await runChecked(host, selfSignArgv(nextKeyOf(home.key), days * DAY_MS, nowMs), { input });
}

/**
 * Signs the old certificate again, which keeps its serial number and its extensions. openssl begins it at the signer's
 * time, so this waits until the clocks of all hosts have got there.
 */
async function extended(host: Host, { old, home, holders }: Rotation, days: number): Promise<string> {
  const argv = ['openssl', 'x509', '-sha256', '-days', String(days), '-signkey', home.key];
  const certificate = await runChecked(host, argv, { input: old.toString() });
  const startMs = Date.parse(certificatesIn(certificate)[0]?.validFrom ?? '');
  for (const { probe } of holders) {
    const behindMs = startMs - Number((await withoutReadCache(probe).read(readCommand(['date', '+%s']))).stdout) * 1000;
    if (behindMs > LONGEST_WAIT_MS)
      throw new Failure(
        'task-failed',
        `the clock of ${probe.name} is ${behindMs / 1000} s behind that of ${host.name}, so it would reject the authority`,
        { choices: [seeStatus('Correct the clock that is wrong')] },
      );
    if (behindMs > 0) await pause(host, behindMs);
  }
  return certificate;
}

async function copyTo(host: Host, place: KeyPlace, rotation: Rotation, { extend }: Goal): Promise<void> {
  const { home, next, old } = rotation;
  if (!extend)
    await writeBesideKey(host, place, nextKeyOf(place.key), { mode: '600', input: await readNewKey(host, rotation) });
  const input = next ? `${next}${old}` : await mustRead(otherHost(host, home.probe.name), recordOf(home.key));
  await writeBesideKey(host, place, recordOf(place.key), { mode: '644', input });
}

async function writeBesideKey(
  host: Host,
  { key }: KeyPlace,
  path: string,
  { mode, input }: { readonly mode: string; readonly input: string },
): Promise<void> {
  const owner = (await readAccess(host, key))?.owner ?? '';
  await runChecked(host, installFilesArgv([{ path, mode, owner }], 'no-backup'), { input });
}
