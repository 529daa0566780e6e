import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { effectiveSettings } from '../../etcd/model/settings.ts';
import { dayOf, expiresWithin } from '../../facts/certificate.ts';
import { readHandshakes } from '../../platforms/pki/handshake.ts';
import { includes, listCertificates } from '../../platforms/pki/holders.ts';

export const etcdServedCertificates = observe({
  name: 'etcd_served_certificates',
  foresees: false, // Check mode skips it once a change has been skipped.
  summary: 'Checks the certificates that a running etcd member presents to new connections.',
  description: [
    "Runs on the node of the member, and connects with openssl to its ports for clients and peers. Fails unless each presents the certificate that is in the member's",
    'file, and that certificate is valid for `days`, by the rule of `etcd_certificate`.',
  ].join('\n'),
  params: closedObject({
    days: Type.Integer({ default: 0, minimum: 0, description: 'The number of days that they must still be valid.' }),
  }),
  returns: Type.Object({
    expires: Type.String({ description: 'The day on which the first of them expires; empty without TLS.' }),
  }),
  examples: [
    {
      title: 'After a renewal',
      yaml: ['- etcd_served_certificates:', '    days: 30', '  delegate_to: node002'].join('\n'),
    },
  ],
  async observe(probe, { days }) {
    const settings = effectiveSettings(await readSettings(probe));
    if (!settings) throw new Failure('task-failed', `${probe.name} is not set up to run etcd`);
    const ends: number[] = [];
    for (const { side, files, certificate } of await readHandshakes(probe, settings)) {
      const period = { validFromMs: Date.parse(certificate.validFrom), validToMs: Date.parse(certificate.validTo) };
      const presents = `etcd on ${probe.name} presents to ${side} a certificate that is valid until ${dayOf(period.validToMs)}`;
      const [file] = await listCertificates(probe, [files.cert ?? '']);
      if (!file || !includes(file, certificate))
        throw new Failure('task-failed', `${presents}, and not the one in ${files.cert}`, {
          note: 'it may see an older file, as in a container',
          choices: [
            {
              purpose: 'A restart makes it read the present one',
              command: { playbook: 'rolling-restart', inputs: { nodes: probe.name } },
              replacesRun: true,
            },
          ],
        });
      if (expiresWithin(period, days, probe.clock.now()))
        throw new Failure('task-failed', `${presents}, which is less than ${days} days from now`, {
          note: 'its issuer gives it too short a lifetime',
        });
      ends.push(period.validToMs);
    }
    return { expires: ends.length > 0 ? dayOf(Math.min(...ends)) : '' };
  },
});
