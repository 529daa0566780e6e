import type { Module } from '../../core/module.ts';
import { systemdService } from './systemd_service.ts';

export const systemd: Module = {
  ...systemdService,
  name: 'systemd',
  summary: 'Another name of `systemd_service`.',
  description: 'See [systemd_service](#systemd_service).',
  examples: [{ title: 'Restarted', yaml: '- systemd:\n    name: kubelet\n    state: restarted' }],
};
