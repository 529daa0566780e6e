// The scripts that issue certificates and examine TLS connections. Each is described at the top of its file.
import { loadScript, ON_EXIT } from './load.ts';
import { namedScript } from './named-script.ts';

export const LIST_BACKUPS = namedScript('list-backups');
export const LIST_CERTIFICATES = namedScript('list-certificates');
export const LIST_CONNECTIONS = namedScript('list-connections');
export const LIST_PUBLIC_KEYS = namedScript('list-public-keys');
export const READ_HANDSHAKE = namedScript('read-handshake');
export const REQUEST_CERTIFICATE = namedScript('request-certificate');
export const SIGN_CERTIFICATE = namedScript('sign-certificate', ON_EXIT + loadScript('sign-certificate'));
