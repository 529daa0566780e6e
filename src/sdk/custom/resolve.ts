import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const files: Readonly<Record<string, string>> = { quorate: 'api.js', 'quorate/testing': 'testing.js' };

/** Matches a statement that only an ES module can have. Those for types alone are stripped, so they prove nothing. */
const MODULE_SYNTAX = /^(?:import +(?!type\b|\w+ *=)[\w{*'"]|export +(?!type\b|interface\b)[\w{*])/m;

let isRegistered = false;

/**
 * Resolves all later imports of `quorate` and `quorate/testing` to the running program's `dist`, whatever is installed
 * beside the importing file.
 */
export function resolveQuorate(dist: string): void {
  if (isRegistered) return;
  isRegistered = true;
  registerHooks({
    resolve: (specifier, context, next) => {
      const file = Object.hasOwn(files, specifier) ? files[specifier] : undefined;
      if (file !== undefined) return { url: pathToFileURL(join(dist, file)).href, shortCircuit: true };
      const resolved = next(specifier, context);
      return { ...resolved, format: formatBySyntax(resolved.url) ?? resolved.format };
    },
  });
}

/**
 * Makes a user's file with `import` or `export` an ES module. Node would follow `"type": "commonjs"`, which `npm init`
 * writes, and would warn if package.json has no type.
 */
function formatBySyntax(url: string): 'module' | 'module-typescript' | undefined {
  if (!/^file:.*\.[jt]s$/.test(url) || url.includes('/node_modules/')) return undefined;
  if (!MODULE_SYNTAX.test(readFileSync(new URL(url), 'utf8'))) return undefined;
  return url.endsWith('.ts') ? 'module-typescript' : 'module';
}
