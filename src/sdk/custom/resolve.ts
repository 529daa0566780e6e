import nodeModule from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const files: Readonly<Record<string, string>> = { quorate: 'api.js', 'quorate/testing': 'testing.js' };

/**
 * Resolves all later imports of `quorate` and `quorate/testing` to the running program's `dist`, whatever is installed
 * beside the importing file. Throws if Node is too old for this.
 */
export function resolveQuorate(dist: string): void {
  if (!('registerHooks' in nodeModule)) throw new Error('modules of your own need Node 22.15 or newer');
  nodeModule.registerHooks({
    resolve: (specifier, context, next) => {
      const file = Object.hasOwn(files, specifier) ? files[specifier] : undefined;
      return file === undefined
        ? next(specifier, context)
        : { url: pathToFileURL(join(dist, file)).href, shortCircuit: true };
    },
  });
}
