import type { ConvergeModule } from '../../core/module.ts';
import { closedObject, type TSchema, Type } from '../../core/schema.ts';
import { ignoredOption } from '../common/common-params.ts';
import { systemdService } from './systemd_service.ts';

const noScript = 'hosts must have systemd, which does not need it';

const shared: Readonly<Record<string, TSchema>> = systemdService.params.properties;

export const service: ConvergeModule = {
  ...systemdService,
  name: 'service',
  summary: 'Starts, stops, restarts, enables or disables a service.',
  description: 'Works like [systemd_service](#systemd_service). Hosts must have systemd.',
  params: closedObject({
    ...shared,
    arguments: Type.Optional(Type.String({ ...ignoredOption(noScript, []), 'x-quorate-aliases': ['args'] })),
    pattern: Type.Optional(Type.String(ignoredOption(noScript, []))),
    runlevel: Type.Optional(Type.String(ignoredOption(noScript, ['default']))),
    sleep: Type.Optional(Type.Integer(ignoredOption('a restart waits until the service has stopped', []))),
    use: Type.Optional(Type.String(ignoredOption('quorate always uses systemd', ['auto', 'systemd']))),
  }),
  examples: [
    { title: 'Started, also at boot', yaml: '- service:\n    name: kubelet\n    state: started\n    enabled: true' },
  ],
};
