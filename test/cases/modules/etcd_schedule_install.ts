import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const options = {
  keep_days: '0',
  remote: '',
  recipient: '',
  remote_keep: '0',
  kubernetes_files: 'false',
  api_hosts: '',
};
const schedule = { every: '6', keep: 28, backup_dir: '/cm/shared/backup/etcd', command: '', options };

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails without the script',
    params: { schedule, member_addresses: ['10.141.0.1'], script: 'etcd-snapshot', offsite_script: 'etcd-offsite.sh' },
    hosts: { headnode: { answers: {} } },
    expect: { failure: { code: 'invalid-value', message: /script/ } },
  },
];
