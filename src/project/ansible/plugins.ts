import { dirname, join } from 'node:path';
import type { PluginCall } from '../../core/template.ts';
import type { Value } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import type { KnowsPlugin } from '../../language/syntax/files.ts';
import { projectPlugins } from '../../language/syntax/project-plugins.ts';
import { Plugins } from '../../modules/ansible/plugins.ts';
import { varsFolders } from '../inventory/vars-folders.ts';
import { installCommand } from './install.ts';
import { foldersAround } from './modules.ts';

/** Caches the plugin thread, which the whole process shares. */
const started = new WeakMap<Io['env'], Plugins>();

function pluginsOf({ env, packageRoot }: Io): Plugins {
  const script = join(packageRoot, 'ansible-bridge', 'bridge.py');
  const plugins = started.getOrInsertComputed(
    env,
    () => new Plugins(join(packageRoot, 'dist', 'ansible-plugins.js'), { env: { ...env }, script }),
  );
  return plugins;
}

/**
 * Returns a function that asks the local ansible-core whether a plugin exists. Without ansible-core, it suggests
 * installing it if the project has the plugin.
 */
export function runnablePlugins(io: Io): KnowsPlugin {
  const isInProject = projectPlugins(varsFolders(io));
  const find: KnowsPlugin = (plugin, file) => {
    const exists = pluginsOf(io).exists({ ...plugin, folders: foldersAround(io, file) });
    if (exists !== undefined || !isInProject(plugin, file)) return exists === true;
    return { hint: `it is a plugin of Ansible, which needs ansible-core on this machine: ${installCommand()}` };
  };
  const found = new Map<string, ReturnType<KnowsPlugin>>();
  return (plugin, file) => {
    const key = `${plugin.kind} ${plugin.name} ${dirname(file)}`;
    return found.getOrInsertComputed(key, () => find(plugin, file));
  };
}

/** Runs a plugin with the ansible-core of this machine. Throws Failure `evaluation-failed`. */
export function runPlugin(io: Io, { named, from, ...call }: PluginCall): Value {
  return pluginsOf(io).run({
    ...call,
    named: Object.fromEntries(named),
    folders: foldersAround(io, from),
  });
}
