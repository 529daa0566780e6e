import { readdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { Module } from '../../core/module.ts';
import type { Io } from '../../io/io.ts';
import { isAnsibleModule } from '../../language/analysis/modules/ansible-modules.ts';
import type { FindModule, ModuleProblem } from '../../language/analysis/modules/custom-modules.ts';
import { actions } from '../../modules/ansible/actions.ts';
import { ansibleModule } from '../../modules/ansible/ansible-module.ts';
import { type Bridge, BridgeError, type ModuleTraits } from '../../modules/ansible/bridge.ts';
import { startBridge } from '../../modules/ansible/find-python.ts';
import { nativeModules } from '../../modules/ansible/native-modules.ts';
import { ansibleConfig } from './config.ts';
import { installCommand } from './install.ts';

/** Actions that change the inventory or the order of tasks, and so cannot run on a host. */
const NOT_OF_HOSTS = /^(?:add_host|group_by|meta|(?:import|include)(?:_\w+)?)$/;

/** Files in `library/` that are not Ansible modules. As in Ansible, any other file is one, whatever its language. */
const NO_MODULE = /^(?:README|__\w+__|\..*|.*(?:~|\.(?:py[co]|swp|bak|rpm|md|txt|rst|ya?ml|ini|json|ts|js)))$/;

/** Extends `findModule` with Ansible's modules, as far as they are known without ansible-core. */
export function withAnsibleModules(io: Io, findModule: FindModule): FindModule {
  const isOfAnsible = ansibleNames(librariesOf(io));
  return async (name, playbook, roles = []) => {
    const own = await findModule(name, playbook);
    if (own || !(await isOfAnsible(name, foldersAround(io, playbook, roles)))) return own;
    const traits = await knownTraits(name);
    return traits && !canRun(traits) ? unsupportedAction(name) : ansibleModule({ name, traits });
  };
}

async function knownTraits(name: string): Promise<ModuleTraits | undefined> {
  const { knownModules } = await import('../../modules/ansible/known-modules.ts');
  const collections = name.includes('.') ? [''] : ['ansible.builtin.', 'ansible.posix.', 'community.general.'];
  const current = name.replace(/^(ansible\.builtin\.)?yum$/, '$1dnf');
  return collections.map(collection => knownModules[`${collection}${current}`]).find(Boolean);
}

/** Extends `findModule` with Ansible's modules, run through the ansible-core on this machine. */
export function withRunnableModules(io: Io, findModule: FindModule): FindModule {
  const libraries = librariesOf(io);
  const isOfAnsible = ansibleNames(libraries);
  const bridges = new Map<string, Promise<Bridge | undefined>>();
  return async (name, playbook, roles = []) => {
    const own = await findModule(name, playbook);
    if (own || !(await isOfAnsible(name, foldersAround(io, playbook, roles)))) return own;
    const script = join(io.packageRoot, 'ansible-bridge', 'bridge.py');
    const folder = dirname(playbook);
    const bridge = bridges.get(folder) ?? startBridge(io.env, script, foldersAround(io, playbook, roles), libraries);
    bridges.set(folder, bridge);
    const running = await bridge;
    return running ? await runnableModule(name, running) : missingAnsible(name);
  };
}

/** The folders with modules that `-M` and Ansible's setting `library` name. */
function librariesOf(io: Io): readonly string[] {
  const named = io.conventions?.modulePath?.flatMap(folders => folders.split(':')) ?? [];
  return [...named, ...ansibleConfig(io).folders('library')].map(folder => resolve(io.cwd, folder));
}

/**
 * Returns the folders that may contain `library/`: the playbook's folder and its roles. For a file inside a role, they
 * include the role and the parent of `roles/`.
 */
export function foldersAround(
  { cwd }: Pick<Io, 'cwd'>,
  playbook: string,
  roles: readonly string[] = [],
): readonly string[] {
  const folder = resolve(cwd, dirname(playbook));
  const project = /^(.*)\/roles\/[^/]+\//.exec(`${folder}/`)?.[1];
  return [
    ...new Set([folder, dirname(folder), ...(project ? [project] : []), ...roles.map(role => resolve(cwd, role))]),
  ];
}

/**
 * Returns a function that checks whether a name is an Ansible module: a built-in one, one from a collection, or one in
 * `library/` or `action_plugins/` of the given folders or their roles.
 */
function ansibleNames(configured: readonly string[]): (name: string, folders: readonly string[]) => Promise<boolean> {
  const libraries = new Map<string, Promise<ReadonlySet<string>>>();
  return async (name, folders) => {
    if (NOT_OF_HOSTS.test(name)) return false;
    if (isAnsibleModule(name)) return true;
    const key = folders.join('\n');
    const names = libraries.get(key) ?? namesInLibraries(folders, configured);
    libraries.set(key, names);
    return (await names).has(name);
  };
}

/** Returns the names of the Ansible modules that the project in the working directory and its roles bring along. */
export async function libraryModulesOf(io: Io): Promise<readonly string[]> {
  return [...(await namesInLibraries([io.cwd, join(io.cwd, 'playbooks')], librariesOf(io)))].toSorted();
}

async function namesInLibraries(
  folders: readonly string[],
  configured: readonly string[],
): Promise<ReadonlySet<string>> {
  const list = (folder: string) => readdir(folder).catch((): string[] => []);
  const roles = folders.map(async folder =>
    (await list(join(folder, 'roles'))).map(role => join(folder, 'roles', role)),
  );
  const libraries = [...folders, ...(await Promise.all(roles)).flat()].flatMap(folder =>
    ['library', 'action_plugins'].map(name => join(folder, name)),
  );
  const files = (await Promise.all([...libraries, ...configured].map(list))).flat();
  return new Set(files.flatMap(file => (NO_MODULE.test(file) ? [] : (/^(\w+)(?:\.\w+)?$/.exec(file)?.[1] ?? []))));
}

async function runnableModule(name: string, bridge: Bridge): Promise<Module | ModuleProblem> {
  try {
    const traits = await bridge.describe(name);
    if (canRun(traits)) {
      // Pack the module in the background while connecting to the hosts. An error is reported when the module runs.
      if (!actions[traits.name]?.choose) bridge.pack(name).catch(() => {});
      return ansibleModule({ name, bridge, traits });
    }
    return unsupportedAction(name);
  } catch (error) {
    if (!(error instanceof BridgeError)) throw error;
    const collection = /^\w+\.\w+(?=\.)/.exec(name)?.[0];
    const install = `install its collection: ansible-galaxy collection install ${collection ?? 'NAMESPACE.COLLECTION'}`;
    return error.isMissing
      ? { code: 'unknown-module', why: `ansible-core ${bridge.version} finds no module \`${name}\``, hint: install }
      : { why: `Ansible's module \`${name}\` cannot be loaded: ${error.message}`, hint: `try: ansible-doc ${name}` };
  }
}

const canRun = ({ name, action }: ModuleTraits): boolean => !action || Object.hasOwn(actions, name);

function unsupportedAction(name: string): ModuleProblem {
  return {
    code: 'unknown-module',
    why: `\`${name}\` works on the machine that runs Ansible, not only on the host, which quorate does not support`,
    hint: nativeModules[name.replace(/^.*\./, '')] ?? 'run it with `command: ansible …` on this machine',
    isUnsupported: true,
  };
}

function missingAnsible(name: string): ModuleProblem {
  const native = nativeModules[name.replace(/^.*\./, '')];
  return {
    code: 'unknown-module',
    why: `\`${name}\` is a module of Ansible, which needs ansible-core on this machine`,
    hint: `${installCommand()}${native === undefined ? '' : `; or without Ansible: ${native}`}`,
  };
}
