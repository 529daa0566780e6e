// The reference of modules: an index, and one page for each subject.

import type { Module } from '../src/core/module.ts';
import { moduleReference } from '../src/reference/reference.ts';
import { markdownTable } from './markdown-table.ts';

const MODULE_PAGES = 'docs/reference/modules';

interface Subject {
  readonly file: string;
  readonly title: string;
  readonly introduction: string;
  readonly has: (module: Module) => boolean;
}

/** Matches the modules for authors that have one of these names, which are separated by spaces. */
function oneOf(names: string): Subject['has'] {
  return ({ name, isInternal }) => !isInternal && names.split(' ').includes(name);
}

const SUBJECTS: readonly Subject[] = [
  {
    file: 'article.md',
    title: "The article's five modules",
    introduction: "These modules replace the commands that the vendor's article has you type.",
    has: oneOf('cmsh_overlay etcdctl_member rsync_dir systemd_check wait_for_learner'),
  },
  {
    file: 'health.md',
    title: 'Health of etcd',
    introduction: 'These modules check a cluster or wait for a member, and change nothing.',
    has: oneOf(
      'etcd_health etcd_node_check etcd_postconditions etcd_preconditions etcd_status wait_for_etcd wait_for_member',
    ),
  },
  {
    file: 'maintenance.md',
    title: 'Maintenance of etcd',
    introduction: 'These modules free space, move leadership and correct peer URLs.',
    has: oneOf('etcd_compact etcd_defragment etcd_disarm etcd_move_leader etcd_peer_url'),
  },
  {
    file: 'snapshots.md',
    title: 'Snapshots',
    introduction: 'These modules take, verify and restore snapshots.',
    has: oneOf('etcd_restore etcd_snapshot etcd_snapshot_check etcd_snapshots'),
  },
  {
    file: 'platforms.md',
    title: 'BCM and Kubernetes',
    introduction: 'These modules work with the platform that runs etcd, and with the API servers that use it.',
    has: oneOf('api_server_members api_server_status cmsh_device etcd_site'),
  },
  {
    file: 'commands.md',
    title: 'Commands',
    introduction: 'These modules run commands and scripts on a host.',
    has: oneOf('async_status command raw script shell'),
  },
  {
    file: 'files.md',
    title: 'Files',
    introduction: 'These modules read, write and copy files and directories.',
    has: oneOf('copy directory fetch file read_file slurp stat tempfile template'),
  },
  {
    file: 'hosts.md',
    title: 'Hosts and services',
    introduction: 'These modules gather facts, manage services, and reboot or wait for a host.',
    has: oneOf('gather_facts ping reboot service setup systemd systemd_service wait_for wait_for_connection'),
  },
  {
    file: 'control.md',
    title: 'Variables and control',
    introduction: 'These modules set variables, check conditions and show messages.',
    has: oneOf('add_host assert debug fail group_by include_vars pause set_fact set_stats validate_argument_spec'),
  },
  {
    file: 'internal.md',
    title: 'Internal modules',
    introduction: [
      'These modules are steps of the shipped playbooks. They keep working in your own playbooks, but most of them rely on the',
      'steps around them. Prefer to call the whole playbook with `include_procedure`.',
    ].join('\n'),
    has: ({ isInternal }) => isInternal === true,
  },
];

const ABOUT = [
  '`quorate doc MODULE` shows the same text in a terminal.',
  '',
  'Every result also has `changed`, `failed`, `skipped` (booleans) and `message` (a string). For a task with a loop, these',
  "describe the whole loop, and `results` is the list of the items' results, each with its `item`.",
].join('\n');

/** Lists modules with their summaries, and links each to its section of `page`. */
function tableOf(modules: readonly Module[], page: string): string {
  const rows = modules.map(({ name, summary }) => [`[\`${name}\`](${page}#${name})`, summary]);
  return markdownTable(['module', 'purpose'], rows);
}

function subjectPage({ title, introduction }: Subject, modules: readonly Module[], notice: string): string {
  // The links in a module's description start from docs/reference, and this page is one folder deeper.
  const references = modules.map(module => moduleReference(module).replaceAll('](../', '](../../'));
  const head = `# ${title}\n\n${notice}\n\n${introduction}\n[The index](../modules.md) lists the other modules.\n`;
  return [head, tableOf(modules, ''), ...references].join('\n');
}

function indexSection({ file, title, introduction }: Subject, modules: readonly Module[]): string {
  const heading = `## [${title}](modules/${file})`;
  const isAppendix = modules.every(({ isInternal }) => isInternal);
  return `${heading}\n\n${isAppendix ? `${introduction}\n` : tableOf(modules, `modules/${file}`)}`;
}

/** Returns the pages by their paths. Throws if a module would be on none of them. */
export function modulePages(modules: readonly Module[], notice: string): ReadonlyMap<string, string> {
  const unplaced = modules.find(module => !SUBJECTS.some(({ has }) => has(module)));
  if (unplaced) throw new Error(`add the module ${unplaced.name} to a subject in scripts/module-pages.ts`);
  const sections = SUBJECTS.map(subject => indexSection(subject, modules.filter(subject.has)));
  const pages = new Map([[`${MODULE_PAGES}.md`, [`# Modules\n\n${notice}\n\n${ABOUT}\n`, ...sections].join('\n')]]);
  for (const subject of SUBJECTS)
    pages.set(`${MODULE_PAGES}/${subject.file}`, subjectPage(subject, modules.filter(subject.has), notice));
  return pages;
}
