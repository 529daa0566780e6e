import { loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';
import { OWN_PIDS } from './own-pids.ts';

/** The properties of a unit that limit its process. */
export const LIMITING_PROPERTIES = [
  ...['User', 'Group', 'Nice', 'MemoryMax', 'MemoryHigh', 'MemoryLimit', 'TasksMax', 'CPUQuotaPerSecUSec'],
  ...['LimitAS', 'LimitDATA', 'LimitFSIZE', 'LimitNOFILE', 'TimeoutStartUSec', 'RuntimeMaxUSec', 'WatchdogUSec'],
  ...['Type', 'ProtectSystem', 'ProtectHome', 'ReadOnlyPaths', 'InaccessiblePaths', 'PrivateNetwork', 'IPAddressDeny'],
];

/**
 * The unit properties that can give the service a different view of the files than an ordinary process of the same user
 * has.
 */
export const PREPARING_PROPERTIES = [
  ...['ExecStartPre', 'SupplementaryGroups', 'AmbientCapabilities', 'DynamicUser', 'RootDirectory', 'RootImage'],
  ...['BindPaths', 'BindReadOnlyPaths', 'StateDirectory', 'RuntimeDirectory'],
];

/** Matches the command line of etcd's gRPC proxy or gateway. */
export const PROXY_COMMAND = String.raw`^[^\0]*\0(grpc-proxy|gateway)\0`;

const PROPERTIES = [...LIMITING_PROPERTIES, ...PREPARING_PROPERTIES].join(',');

export const READ_SETTINGS = namedScript(
  'read-settings',
  shellVariables({ PROPERTIES, PROXY_COMMAND }) + OWN_PIDS + loadScript('read-settings'),
);
