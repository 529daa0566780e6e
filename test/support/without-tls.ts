import { FIND_API_SERVER } from '../../src/host/scripts/find-api-server.ts';
import { SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';

/** The hosts of a module's case: one member that uses no certificates. */
export const WITHOUT_TLS = {
  groups: { etcd: ['node001'] },
  hosts: {
    node001: {
      answers: {
        [SETTINGS_COMMAND]: settingsPrinted({ flags: ['--name=node001'] }),
        [`sh -c ${FIND_API_SERVER}`]: '',
        'cat /proc/sys/kernel/random/boot_id /proc/1/stat': 'a\n',
      },
    },
  },
};
