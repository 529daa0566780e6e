import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { compareTexts } from '../../core/value.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { CLOCK_LIMIT_MS } from '../../etcd/client/survey/member-data.ts';
import { type Certificate, certificateFault, expiresWithin } from '../../facts/certificate.ts';
import { examineOrFail, type TimedNodeReport } from '../../facts/host/examine.ts';
import { hostsOf } from '../../facts/host/node-report.ts';
import { findOutdatedAuthorities } from '../../platforms/pki/present-authorities.ts';
import { platformOf } from '../../platforms/registry.ts';
import { PAIR } from '../certificates/pair.ts';

const params = closedObject({
  address: Type.String({
    minLength: 1,
    description:
      'The address of the node. If etcd is started with a peer URL, the certificate must be for the address in that URL.',
  }),
  days: Type.Integer({
    default: 7,
    minimum: 0,
    description: 'The number of days that the certificate must still be valid.',
  }),
});

const returns = Type.Object({
  good: Type.Boolean({ description: 'Whether other members accept the certificate now and for the next `days`.' }),
  accepted: Type.Boolean({ description: 'Whether they accept it now, however soon it expires.' }),
  problem: Type.String({
    description: 'Why the certificate is not valid, such as `expired on 2026-12-17`; otherwise empty.',
  }),
  expires: Type.String({
    description: 'The expiry date, such as `2036-12-14`; empty if there is no readable certificate.',
  }),
  certificate: Type.String({
    description:
      'The path of the certificate, from the settings of etcd. Of two, one that is not valid, or else the one that expires first.',
  }),
  key: Type.String({ description: 'The path of its key.' }),
  files: Type.Array(Type.String(), { description: 'The certificates that are not valid, and their keys.' }),
  pairs: Type.Array(PAIR, { description: 'All certificates of the member, for `etcd_revert_certificates`.' }),
  outdated_authorities: Type.Array(Type.String(), {
    description: 'The files of authorities with which the member would reject the other members.',
  }),
});

const OUTDATED = 'is checked against an authority that the other members have left';

export const etcdCertificate = observe<typeof params, typeof returns>({
  name: 'etcd_certificate',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Checks whether the certificate of an etcd member is valid.',
  description: [
    'Runs on the node of the member, and checks its certificates for clients and for peers. A certificate is valid if it can be read, matches its key, is signed by the CA that the member',
    'and the other members trust, has not expired, and is issued for the address of the member. `quorate status` uses the same checks. For a',
    'certificate whose lifetime is less than 90 days, `days` shrinks in proportion. One that was issued within the last day counts as new.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Is it valid for another month?',
      yaml: [
        '- etcd_certificate:',
        '    address: 10.141.0.2',
        '    days: 30',
        '  delegate_to: node002',
        '  register: found',
      ].join('\n'),
    },
  ],
  async observe(probe, given) {
    const examined = await examineOrFail(probe, 'certificates', 'task-failed');
    const { certificate, peerCertificate } = examined.report;
    const { nextStart } = await readSettings(probe);
    const outdated = nextStart ? [...(await findOutdatedAuthorities(probe, nextStart)).keys()] : [];
    const candidates = [
      { own: certificate, paths: nextStart?.serverCertificate },
      { own: peerCertificate, paths: nextStart?.peerCertificate },
    ];
    const results = candidates.flatMap(({ own, paths }) => {
      const { cert: file, key } = paths ?? {};
      if (own === undefined || file === undefined || key === undefined) return [];
      const { problem, expires, isAccepted } = judge(probe, own, examined, given);
      const isOutdated = own !== null && outdated.includes(paths?.authority ?? '');
      const pair = { certificate: file, key, fingerprint: own?.fingerprint ?? '' };
      return [{ pair, expires, isAccepted: isAccepted && !isOutdated, problem: isOutdated ? OUTDATED : problem }];
    });
    const wrong = results.filter(({ problem }) => problem !== '');
    const worst = wrong.toSorted((a, b) => Number(a.isAccepted) - Number(b.isAccepted));
    const [shown] = wrong.length > 0 ? worst : results.toSorted((a, b) => compareTexts(a.expires, b.expires));
    if (!shown)
      throw new Failure('task-failed', `etcd on ${probe.name} is started without a certificate`, {
        choices: [
          {
            purpose: 'To see its unit',
            command: `ssh ${probe.name} ${platformOf(probe.cluster).etcd.commands.settings}`,
          },
        ],
      });
    const files = [...new Set(wrong.flatMap(one => [one.pair.certificate, one.pair.key]))];
    return {
      good: wrong.length === 0,
      accepted: results.every(({ isAccepted }) => isAccepted),
      problem: shown.problem,
      expires: shown.expires,
      certificate: shown.pair.certificate,
      key: shown.pair.key,
      files,
      pairs: results.map(({ pair }) => pair),
      outdated_authorities: outdated,
    };
  },
});

function judge(
  probe: Probe,
  own: Certificate | null,
  { report, clockOffsetMs }: TimedNodeReport,
  { address, days }: Static<typeof params>,
): { readonly problem: string; readonly expires: string; readonly isAccepted: boolean } {
  if (!own) return { problem: 'is missing, or cannot be read', expires: '', isAccepted: false };
  const nowMs = probe.clock.now();
  const expires = new Date(own.validToMs).toISOString().slice(0, 10);
  const hosts = hostsOf({ address }, report);
  const problemNow = certificateFault(own, hosts, nowMs);
  if (Math.abs(clockOffsetMs) > CLOCK_LIMIT_MS && problemNow !== certificateFault(own, hosts, report.clockMs))
    throw new Failure(
      'task-failed',
      `the clock of ${probe.name} is wrong, or that of this machine: they differ by ${Math.round(Math.abs(clockOffsetMs) / 1000)} s, and the certificate is valid by only one of them`,
      {
        choices: [
          {
            purpose: 'Correct it first, because a new certificate would not help',
            command: `ssh ${probe.name} chronyc makestep`,
          },
        ],
      },
    );
  const soon = expiresWithin(own, days, nowMs) ? `expires on ${expires}` : '';
  return { problem: problemNow ?? soon, expires, isAccepted: problemNow === undefined };
}
