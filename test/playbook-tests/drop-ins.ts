// Drop-ins for etcd's unit, with the outcome of a playbook that installs them. It must be the same in memory and with
// real programs.
export interface DropIn {
  readonly name: string;
  /** The lines after `[Service]`. */
  readonly lines: string;
  readonly reloads?: false;
  readonly expect?: string;
  /** The expected output of the in-memory test. Without `passes`, the test fails. */
  readonly says: RegExp;
  readonly passes?: true;
}

const PASSES = { passes: true, says: /1 passed/ } as const;

export const dropIns: readonly DropIn[] = [
  { name: 'a second ExecStart', lines: 'ExecStart=/usr/bin/etcd --snapshot-count 5000', says: /bad unit file setting/ },
  {
    name: 'an ExecStart that replaces the first',
    lines: 'ExecStart=\nExecStart=/usr/bin/etcd --snapshot-count 5000',
    expect: 'settings: { snapshot-count: 5000 }',
    ...PASSES,
  },
  { name: 'a program that is missing', lines: 'ExecStart=\nExecStart=/opt/etcd/etcd', says: /\/opt\/etcd\/etcd/ },
  { name: 'a check that is missing', lines: 'ExecStartPre=/usr/local/bin/check-disk', says: /EXEC.*check-disk/ },
  { name: 'a check that may fail', lines: 'ExecStartPre=-/usr/local/bin/check-disk', ...PASSES },
  { name: 'a flag that etcd lacks', lines: 'ExecStart=\nExecStart=/usr/bin/etcd --snapshots 5', says: /-snapshots/ },
  { name: 'a flag and its variable', lines: 'ExecStart=\nExecStart=/usr/bin/etcd --name x', says: /ETCD_NAME/ },
  { name: 'a user who is missing', lines: 'User=kv', says: /no user kv/ },
  { name: 'a user without the data', lines: 'User=nobody', says: /permission denied/ },
  { name: 'a group that is missing', lines: 'Group=kv', says: /no group kv/ },
  { name: 'a read-only file system', lines: 'ProtectSystem=strict', says: /read-only file system/ },
  { name: 'writable data', lines: 'ProtectSystem=strict\nReadWritePaths=/var/lib/etcd\nProtectHome=yes', ...PASSES },
  { name: 'hidden certificates', lines: 'InaccessiblePaths=/etc/ssl/etcd', says: /permission denied/ },
  { name: 'an environment file that is missing', lines: 'EnvironmentFile=/etc/tuning.env', says: /tuning\.env/ },
  { name: 'a quota of 8 bytes', lines: 'Environment=ETCD_QUOTA_BACKEND_BYTES=8', says: /NOSPACE|space exceeded|quota/ },
  { name: 'a time with a unit', lines: 'Environment=ETCD_HEARTBEAT_INTERVAL=250ms', says: /250ms/ },
  { name: 'an unknown level of the log', lines: 'Environment=ETCD_LOGGER=zap ETCD_LOG_LEVEL=verbose', says: /verbose/ },
  { name: 'an unknown retention', lines: 'Environment=ETCD_AUTO_COMPACTION_RETENTION=1d', says: /1d/ },
  {
    name: 'a boolean as Jinja writes it',
    lines: 'Environment=ETCD_ENABLE_V2={{ true }}',
    expect: 'settings: { enable-v2: true }',
    ...PASSES,
  },
  {
    name: 'no daemon-reload',
    lines: 'Environment=ETCD_SNAPSHOT_COUNT=5000',
    reloads: false,
    expect: 'settings: { snapshot-count: null }',
    passes: true,
    says: /without effect: the change of etcd.service, because no daemon-reload followed/,
  },
];

export const playbookWith = ({ lines, reloads }: Pick<DropIn, 'lines' | 'reloads'>): string => `- hosts: etcd_members
  become: true
  order: leader_last
  serial: 1
  tasks:
    - file: { path: /etc/systemd/system/etcd.service.d, state: directory }
    - copy: { dest: /etc/systemd/system/etcd.service.d/site.conf, content: ${JSON.stringify(`[Service]\n${lines}\n`)} }
    - systemd_service: { name: etcd, state: restarted, daemon_reload: ${reloads ?? true} }
    - wait_for_member: { name: "{{ inventory_hostname }}", timeout: 20 }
`;

export const expectationsOf = ({ expect = '' }: DropIn): string =>
  `expect: { healthy: [node001, node002, node003], ${expect} }`;
