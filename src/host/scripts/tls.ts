// The scripts that issue certificates and examine TLS connections. Each is described at the top of its file.
import { loadScript } from './load.ts';
import { ON_EXIT } from './on-exit.ts';

export const LIST_BACKUPS = loadScript('list-backups');
export const LIST_CONNECTIONS = loadScript('list-connections');
export const READ_HANDSHAKE = loadScript('read-handshake');
export const REQUEST_CERTIFICATE = loadScript('request-certificate');
export const SIGN_CERTIFICATE = ON_EXIT + loadScript('sign-certificate');
