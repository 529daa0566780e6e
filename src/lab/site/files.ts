// The settings that a site's traits add to root's shell on every host.
import { slowLogin } from './delays.ts';
import type { SiteTraits } from './traits.ts';

/**
 * Returns shell code that sets root's proxy variables, if the site has a proxy. Nothing listens at the proxy's port.
 */
export const proxySettings = (site: SiteTraits): string =>
  site.includes('https-proxy') ? 'export https_proxy=http://127.0.0.1:3128 no_proxy=localhost,127.0.0.1\n' : '';

const GREETING = String.raw`printf 'Authorized use only.\n\033[1mwelcome\033[0m'; printf 'quota: 93%% used' >&2`;

/** A node without a member may lack the module. */
const LOAD_MODULE = '. /etc/profile.d/modules.sh; module load etcd 2>/dev/null || :';

/** Returns the site's additions to root's .bashrc. */
export const loginSettings = (site: SiteTraits): string =>
  [
    proxySettings(site),
    slowLogin(site),
    site.includes('module-loaded') ? `${LOAD_MODULE}\n` : '',
    site.includes('noisy-login') ? `${GREETING}\n` : '',
  ].join('');
