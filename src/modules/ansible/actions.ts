import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { MANAGER_DEFAULTS } from '../../core/parameters/convert.ts';
import type { Json } from '../../core/value.ts';
import { absolutePath } from '../../host/host-path.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import type { ModuleResult } from './module-result.ts';
import type { ParameterPath } from './sent-files.ts';
import { synchronize } from './synchronize.ts';
import type { ModuleInvocation } from './work.ts';

type Params = Readonly<Record<string, Json>>;

/** The work that Ansible's action plugin does on the control node before the module runs. */
export interface Action {
  /** Chooses the module to run on this host. The default is the task's module. */
  readonly choose?: (params: Params, probe: Probe) => Promise<ModuleInvocation>;
  /** Returns the parameters that name local files, which are copied to the host first. */
  readonly sends?: (params: Params) => readonly ParameterPath[];
  /** Returns a result if there is nothing to do, in which case the module is not run. */
  readonly done?: (params: Params, probe: Probe) => Promise<ModuleResult | undefined>;
  /** Set if the action supports check mode through the module that it chooses. */
  readonly hasCheckMode?: true;
}

/** Selects `src` for upload, unless it is a URL or `remote_src` is set. */
const sendsSource = (params: Params): readonly ParameterPath[] =>
  isTrue(params.remote_src) || String(params.src ?? '://').includes('://') ? [] : [['src']];

/** Selects the files to upload: `src`, or the parts of a multipart form that have a `filename` and no `content`. */
function sendsForm(params: Params): readonly ParameterPath[] {
  const { body, body_format, remote_src } = params;
  if (body_format !== 'form-multipart' || isTrue(remote_src)) return sendsSource(params);
  return Object.entries(body ?? {}).flatMap(([field, part]) =>
    part?.filename !== undefined && !part.content ? [['body', field, 'filename']] : [],
  );
}

const isTrue = (value: Json | undefined): boolean => /^(?:true|yes|on|y|t|1)$/i.test(String(value));

const choosesManager = (isKnown: (module: string) => boolean): Action => ({
  choose: (params, probe) => managerFor(params, probe, isKnown),
  hasCheckMode: true,
});
const forRpm = choosesManager(module => /^(?:dnf5?|yum)$/.test(module));

/** The action plugins of modules that have one, by the full name of the module. Others are not supported. */
export const actions: Readonly<Record<string, Action>> = {
  'ansible.builtin.assemble': {
    // Unlike in other modules, `src` is on the remote host by default.
    sends: ({ remote_src, src }) =>
      remote_src === undefined || isTrue(remote_src) || src === undefined ? [] : [['src']],
  },
  'ansible.builtin.dnf': forRpm,
  'ansible.builtin.package': choosesManager(() => true),
  'ansible.builtin.unarchive': {
    choose: async params => ({ module: 'ansible.builtin.unarchive', params: withoutCopy(params) }),
    sends: params => sendsSource(withoutCopy(params)),
    done: whyCreated,
  },
  'ansible.builtin.uri': { sends: sendsForm },
  'ansible.builtin.yum': forRpm,
  'ansible.posix.patch': { sends: sendsSource },
  'ansible.posix.synchronize': { choose: synchronize, hasCheckMode: true },
};

/** The programs of package managers, in the order of preference, and their modules. */
const managers = [
  ['/usr/bin/apt-get', 'apt'],
  ['/usr/bin/dnf5', 'dnf5'],
  ['/usr/bin/dnf', 'dnf'],
  ['/usr/bin/yum', 'yum'],
  ['/usr/bin/zypper', 'community.general.zypper'],
  ['/sbin/apk', 'community.general.apk'],
  ['/usr/bin/pacman', 'community.general.pacman'],
] as const;

/** Converts the legacy parameter `copy`, which the module ignores, to its opposite, `remote_src`. */
function withoutCopy({ copy, ...params }: Params): Params {
  return copy === undefined ? params : { ...params, remote_src: !isTrue(copy) };
}

/** Returns a skipped result if the path in `creates` exists. The module itself ignores that parameter. */
async function whyCreated({ creates }: Params, probe: Probe): Promise<ModuleResult | undefined> {
  if (typeof creates !== 'string') return undefined;
  const { code } = await probe.read(readCommand(['test', '-e', await absolutePath(creates, probe)]));
  return code === 0 ? { changed: false, skipped: true, msg: `skipped, since ${creates} exists` } : undefined;
}

async function managerFor(
  { use, use_backend: backend, [MANAGER_DEFAULTS]: defaults, ...params }: Params,
  probe: Probe,
  isKnown: (module: string) => boolean,
): Promise<ModuleInvocation> {
  const wanted = String(use ?? backend ?? 'auto');
  const module = wanted === 'auto' ? await findManager(probe, isKnown) : wanted;
  const short = (name: string) => name.replace(/^.*\./, '');
  const own = Object.entries(defaults ?? {}).find(([name]) => short(name) === short(module))?.[1];
  return { module: module.replace(/^(?:dnf|yum)4$/, 'dnf'), params: { ...own, ...params } };
}

async function findManager(probe: Probe, isKnown: (module: string) => boolean): Promise<string> {
  for (const [path, module] of managers.filter(([, module]) => isKnown(module))) {
    const { code } = await longCachedRead(probe, 'layout', `ansible ${path}`, () =>
      probe.read(readCommand(['test', '-e', path])),
    );
    if (code === 0) return module;
  }
  throw new Failure('task-failed', `${probe.name} has no package manager for this module`, {
    note: 'name its module in `use`',
  });
}
