import { withoutUndefined } from '../../../core/without-undefined.ts';
import { type Classifier, type Effect, type MembershipEffect, restarts, wipes } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { type Options, readOptions } from '../options.ts';
import { overwritesData } from '../paths.ts';
import { isDynamic } from '../shell-words.ts';

/** The options of etcdctl versions 2 and 3. */
const OPTIONS = `--endpoints: --cacert: --cert: --key: --user: --password: --command-timeout: --dial-timeout: --keepalive-time:
  --keepalive-timeout: -w: --write-out: -d: --discovery-srv: --discovery-srv-name: --hex? --debug? --insecure-discovery?
  --insecure-skip-tls-verify? --insecure-transport? -h --help --cluster? --peer-urls: --learner? --name: --data-dir: --wal-dir:
  --initial-cluster: --initial-cluster-token: --initial-advertise-peer-urls: --skip-hash-check? --mark-compacted? --bump-revision: --rev:
  --prefix? --from-key? --keys-only? --print-value-only? --count-only? --limit: --order: --sort-by: --consistency: --physical?
  --ca-file: --cert-file: --key-file: -C: --no-sync -o: --output: -u: --username: --timeout: --total-timeout: --keys? --min-mod-rev:
  --max-mod-rev: --min-create-rev: --max-create-rev:`;

const READ_ONLY_VERBS =
  `member list|endpoint health|endpoint status|endpoint hashkv|alarm list|snapshot status|lease list|lease timetolive|
  user list|user get|role list|role get|auth status|get|version|help|hashkv|cluster-health|ls`.split(/\|\s*/);

const CHANGES =
  `put|del|txn|compact|compaction|auth|alarm disarm|lease|user|role|snapshot save|make-mirror|migrate|check|set|mk|mkdir|
  rm|rmdir|update|updatedir|import|backup|elect|lock`.split(/\|\s*/);

/** Analyses a call of etcdctl or etcdutl. */
export const etcdctl: Classifier = ({ args, folder, environment = {} }) => {
  const options = readOptions([...optionsSetBy(environment), ...args], OPTIONS, 'anywhere');
  const { operands, given, understood } = options;
  const [noun, verb, ...rest] = operands;
  const starts = (verbs: readonly string[]) => verbs.some(words => `${operands.join(' ')} `.startsWith(`${words} `));
  if (noun === 'member' && verb !== undefined && verb !== 'list') return memberChange(verb, rest, options);
  if (noun === 'move-leader') return isDynamic(verb ?? '$') ? 'changes' : [{ kind: 'leadership', to: verb ?? '' }];
  if (noun === 'defrag') return given.has('--data-dir') ? 'changes' : defragments(options);
  if (noun === 'snapshot' && verb === 'restore') {
    const replacesData = overwritesData(given.get('--data-dir')?.at(-1) ?? 'default.etcd', folder);
    return replacesData ? [{ kind: 'service', effect: 'restore' }] : 'changes';
  }
  // `etcdctl lock NAME COMMAND` runs an arbitrary command, so its effect is unknown.
  if (noun === 'lock' && rest.length > 0) return undefined;
  // Without a subcommand, etcdctl only prints its help.
  if (noun === undefined || starts(READ_ONLY_VERBS)) return understood ? 'read-only' : undefined;
  return starts(CHANGES) ? 'changes' : undefined;
};

const ACCESS_OPTIONS = ['endpoints', 'cacert', 'cert', 'key'] as const;

/** etcdctl also takes each option from a variable, such as ETCDCTL_ENDPOINTS. */
function optionsSetBy(environment: Readonly<Record<string, string>>): readonly string[] {
  return ACCESS_OPTIONS.flatMap(name => {
    const value = environment[`ETCDCTL_${name.toUpperCase()}`];
    return value && !isDynamic(value) ? `--${name}=${value}` : [];
  });
}

export const kubeadm: Classifier = ({ args }) => {
  const [verb, step, ...others] = args.filter(word => !word.startsWith('-'));
  if (verb === 'reset') return wipes;
  if (args.includes('--dry-run')) return undefined;
  // These kubeadm commands rewrite etcd's manifest, which makes the kubelet restart etcd.
  const isUpgrade = verb === 'upgrade' && (step === 'apply' || step === 'node');
  if (isUpgrade && !args.includes('--etcd-upgrade=false')) return restarts;
  if (verb === 'init' && step === 'phase' && others[0] === 'etcd') return restarts;
  return verb === 'version' && args.length === 1 ? 'read-only' : undefined;
};

function memberChange(verb: string, [target, url]: readonly string[], options: Options): readonly Effect[] | undefined {
  const access = accessFrom(options);
  const peerUrl = options.given.get('--peer-urls')?.at(-1) ?? url;
  const change = (name: MembershipEffect['change'], member: MembershipEffect['member']): readonly Effect[] => [
    { kind: 'membership', change: name, member, access },
  ];
  const id = target === undefined || isDynamic(target) ? {} : { id: target };
  switch (verb) {
    case 'add': {
      const isLearner = /^(true)?$/.test(options.given.get('--learner')?.at(-1) ?? 'no');
      const member = withoutUndefined({ name: target, peerUrl });
      return change(isLearner ? 'add-learner' : 'add-voter', member);
    }
    case 'remove':
    case 'promote':
    case 'update':
      return change(verb, id);
    default:
      return undefined;
  }
}

/** Defragmentation counts as a restart, because a member answers no requests while it rewrites its database. */
function defragments({ given }: Options): readonly Effect[] {
  if (given.has('--cluster'))
    return [{ kind: 'service', effect: 'restart', hosts: { names: ['all members'], known: false } }];
  const endpoints = given.get('--endpoints')?.at(-1);
  if (endpoints === undefined) return restarts;
  const names = endpoints.split(',').map(url => url.replace(/^\w+:\/\//, '').replace(/:\d+$/, ''));
  return [{ kind: 'service', effect: 'restart', hosts: readHosts(names) }];
}

function accessFrom({ given }: Options): MembershipEffect['access'] {
  return withoutUndefined(Object.fromEntries(ACCESS_OPTIONS.map(name => [name, given.get(`--${name}`)?.at(-1)])));
}
