export { readBcmSite } from '../platforms/bcm/site.ts';
export type { PlatformNodes as BcmSite } from '../platforms/platform.ts';
