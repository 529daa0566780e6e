import type { TaskOccurrence } from '../../language/analysis/occurrences/task-occurrence.ts';
import { occurrencesOf, type Rule } from '../rule.ts';
import { hasWords, programOf } from '../task-effects.ts';

/**
 * Suggests a module in place of a command. Unlike a command, a module is idempotent, is checked by the guards, and can
 * be planned and resumed.
 */
export const commandForModule: Rule = {
  code: 'command-for-module',
  severity: 'warning',
  afterOthers: true,
  *check(tasks) {
    for (const occurrence of occurrencesOf(tasks)) {
      const found = moduleFor(occurrence);
      if (!found) continue;
      const { command, module } = found;
      yield {
        occurrence,
        message: `\`${command}\` is run as a command, but there is a module for it: ${module}`,
        hint: `use ${module}: \`plan\`, the guards and \`resume\` know what it does (\`quorate doc ${module}\`)`,
      };
    }
  },
};

interface Replacement {
  readonly command: string;
  readonly module: string;
}

function moduleFor(occurrence: TaskOccurrence): Replacement | undefined {
  const commands = occurrence.commands;
  for (const words of commands) {
    const found = ofEtcd(words) ?? ofSystemd(words, occurrence) ?? ofCmsh(words);
    if (found) return found;
  }
  const [only, another] = commands;
  // Modules do not expand shell syntax.
  if (!only || another || only.some(word => /[*?$~<>`[\]{}]/.test(word))) return undefined;
  return occurrence.params.stdin === undefined && occurrence.params.chdir === undefined ? ofFiles(only) : undefined;
}

const etcdModules: readonly (readonly [verb: readonly string[], module: string])[] = [
  [['member', 'add'], 'etcdctl_member'],
  [['member', 'promote'], 'etcdctl_member'],
  [['member', 'remove'], 'etcdctl_member'],
  [['member', 'update'], 'etcd_peer_url'],
  [['member', 'list'], 'etcd_status'],
  [['endpoint', 'status'], 'etcd_status'],
  [['endpoint', 'health'], 'etcd_health'],
  [['snapshot', 'save'], 'etcd_snapshot'],
  [['snapshot', 'status'], 'etcd_snapshot_check'],
  [['snapshot', 'restore'], 'etcd_restore'],
  [['move-leader'], 'etcd_move_leader'],
  [['compact'], 'etcd_compact'],
  [['compaction'], 'etcd_compact'],
  [['defrag'], 'etcd_defragment'],
  [['alarm', 'disarm'], 'etcd_disarm'],
];

function ofEtcd(words: readonly string[]): Replacement | undefined {
  const program = programOf(words);
  if (program !== 'etcdctl' && program !== 'etcdutl') return undefined;
  const found = etcdModules.find(([verb]) => hasWords(words, ...verb));
  return found && { command: `${program} ${found[0].join(' ')}`, module: found[1] };
}

function ofSystemd(words: readonly string[], { task }: TaskOccurrence): Replacement | undefined {
  const program = programOf(words);
  const plain = words.slice(1).filter(word => !word.startsWith('-'));
  let verb: string | undefined;
  if (program === 'service') verb = plain[1];
  else if (program === 'systemctl' && plain.length === 2) verb = plain[0];
  if (verb === undefined) return undefined;
  const command = `${program} ${verb}`;
  if (/^(start|stop|restart|reload|enable|disable)$/.test(verb)) return { command, module: 'systemd_service' };
  // systemd_check fails if the unit is not in the expected state, so it cannot replace a task that accepts any state.
  const acceptsAnyState = task.failedWhen !== undefined || task.ignoreErrors !== undefined;
  return /^(status|is-active)$/.test(verb) && !acceptsAnyState ? { command, module: 'systemd_check' } : undefined;
}

function ofCmsh(words: readonly string[]): Replacement | undefined {
  if (programOf(words) !== 'cmsh') return undefined;
  const text = words.join(' ');
  if (/\bconfigurationoverlay\b.*\b(use|append|removefrom|set|clone)\b/.test(text))
    return { command: 'cmsh … configurationoverlay', module: 'cmsh_overlay' };
  return /\bdevice\b.*\b(?:next)?installmode\b/.test(text)
    ? { command: 'cmsh … device', module: 'cmsh_device' }
    : undefined;
}

function ofFiles(words: readonly string[]): Replacement | undefined {
  const program = programOf(words);
  const flags = words.slice(1).filter(word => word.startsWith('-'));
  const paths = words.slice(1).filter(word => !word.startsWith('-'));
  const [first = ''] = paths;
  const local = paths.length === 2 && paths.every(path => path.startsWith('/') && !path.includes(':'));
  switch (program) {
    case 'rsync':
      return local && first.endsWith('/') ? { command: 'rsync', module: 'rsync_dir' } : undefined;
    case 'cp':
      if (!local || first.endsWith('/')) return undefined;
      return flags.some(flag => /^-[a-z]*[rRa]|^--(recursive|archive)/.test(flag))
        ? undefined
        : { command: 'cp', module: 'copy' };
    case 'mkdir':
      return paths.length === 1 && first.startsWith('/') && flags.every(flag => /^(-p|--parents)$/.test(flag))
        ? { command: 'mkdir', module: 'directory' }
        : undefined;
    default:
      return undefined;
  }
}
