// Certificates that expire within a month: seen by status, and renewed on all members, one after the other.

import { expect, test } from 'vitest';
import { withoutLatency } from '../../../src/stage/lab/lab-stage.ts';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { leaderOf, runPlaybook } from '../../support/runs.ts';

const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const NODES = ['node001', 'node002', 'node003'];

/** Signs the certificate of a member again, from a year ago until in 20 days, as `openssl x509` can't. */
const EXPIRING = `set -e; exec 2>&1; cd "$(mktemp -d)"; touch index.txt; ca=${CERTIFICATES}/etcdca-kube-default
printf '%s\\n' [ca] default_ca=own [own] database=index.txt new_certs_dir=. rand_serial=yes default_md=sha256 policy=any copy_extensions=copy [any] commonName=supplied > config
for node in ${NODES.join(' ')}; do
  ssh $node cat ${CERTIFICATES}/member.pem > old.pem; ssh $node cat ${CERTIFICATES}/member.key > key.pem
  openssl x509 -x509toreq -copy_extensions copy -in old.pem -signkey key.pem -out request.pem
  openssl ca -batch -notext -config config -cert $ca.pem -keyfile $ca.key -in request.pem -out new.pem \\
    -startdate "$(date -ud '-345 days' +%Y%m%d%H%M%SZ)" -enddate "$(date -ud '+20 days 1 hour' +%Y%m%d%H%M%SZ)"
  ssh $node "cat > ${CERTIFICATES}/member.pem" < new.pem
done`;

describeOnLab('certificates that expire soon', () => {
  const lab = withLab('e2e-expiry', '--nodes', '4', '--members', '3');
  const status = async () => JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);

  test('status says so in time, and its command renews them, the leader last', async () => {
    await lab.must('headnode', ['sh', '-c', EXPIRING]);
    const { causes, advice, members } = await status();
    expect(causes[0]).toMatchObject({ kind: 'certificate-expires', severity: 'warning' });
    expect(causes[0].text).toMatch(/^the certificates of etcd on node001, node002, node003 expire within 30 days/);
    expect(members.map((member: { certificateDaysLeft: number }) => member.certificateDaysLeft)).toEqual([20, 20, 20]);
    expect(advice.command).toBe('quorate run renew-certificate');

    succeeded(await lab.lab('writer', 'start'));
    const leader = await leaderOf(lab, 'node001');
    const run = await runPlaybook(lab, ['renew-certificate']);
    expect(run).toMatchObject({ exitCode: 0 });
    const stopped = run.changes.flatMap(name => /^Stop (\w+),/.exec(name)?.[1] ?? []);
    expect(stopped.toSorted()).toEqual(NODES);
    expect(stopped.at(-1)).toBe(leader);
    expect(await runPlaybook(lab, ['renew-certificate'])).toMatchObject({ exitCode: 0, changes: [] });
    expect(withoutLatency((await status()).causes)).toEqual([]);
    const written = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });
  });
});
