// How the vendor's article maps to the shipped playbooks. `quorate doc article` and the manual's tables follow from this.
import type { PlaybookName } from '../platforms/shipped-playbooks.ts';

export const ARTICLE_TITLE = 'Etcd membership reconfiguration in Bright 9.0+';
const ARTICLE_URL = 'https://kb.brightcomputing.com/knowledge-base/etcd-membership-reconfiguration-in-bright-9-0/';

interface Scenario {
  readonly title: string;
  readonly command: `quorate run ${PlaybookName} ${string}`;
}

interface Section {
  readonly title: string;
  readonly playbook: PlaybookName;
  /** The file in `playbooks` that has its steps. */
  readonly file: string;
  readonly modules: readonly string[];
}

/** The scenarios of section 3. */
export const articleScenarios: readonly Scenario[] = [
  { title: 'Go from one member to three', command: 'quorate run extend-to-three -e nodes=node001..node003' },
  {
    title: 'Replace a member whose hardware has failed',
    command: 'quorate run replace-failed-member -e node=node003 -e replacement=node004',
  },
  { title: 'Move a member to another node', command: 'quorate run migrate-member -e from=node003 -e to=node004' },
];

export const articleSections: readonly Section[] = [
  { title: '1 Prerequisites', playbook: 'add-member', file: 'add-member.yml', modules: ['etcd_health'] },
  { title: '4 Snapshots', playbook: 'snapshot', file: 'snapshot.yml', modules: ['etcd_snapshots'] },
  {
    title: '5 Replace an online member',
    playbook: 'replace-online-member',
    file: 'replace-online-member.yml',
    modules: ['cmsh_device'],
  },
  {
    title: '5.1 Remove from the overlay',
    playbook: 'remove-member',
    file: 'platforms/bcm/stop-member.yml',
    modules: ['cmsh_overlay'],
  },
  {
    title: '5.2 Remove from etcd',
    playbook: 'remove-member',
    file: 'steps/remove-member.yml',
    modules: ['etcdctl_member'],
  },
  {
    title: '6.1 Sanity checks',
    playbook: 'add-member',
    file: 'steps/remove-member.yml',
    modules: ['wait_for_etcd', 'directory'],
  },
  { title: '6.2 Add a learner', playbook: 'add-member', file: 'steps/add-member.yml', modules: ['etcdctl_member'] },
  {
    title: "6.3 The learners' overlay",
    playbook: 'add-member',
    file: 'platforms/bcm/join.yml',
    modules: ['cmsh_overlay', 'systemd_check'],
  },
  {
    title: '6.4 Promote',
    playbook: 'add-member',
    file: 'steps/add-member.yml',
    modules: ['wait_for_learner', 'etcdctl_member'],
  },
  {
    title: '6.5 Move to the overlay',
    playbook: 'add-member',
    file: 'platforms/bcm/join.yml',
    modules: ['cmsh_overlay', 'systemd_check'],
  },
  { title: '7.1 Back up', playbook: 'backup-member', file: 'steps/backup-member.yml', modules: ['rsync_dir'] },
  { title: '7.2 Restore', playbook: 'restore-member', file: 'steps/restore-member.yml', modules: ['rsync_dir'] },
];

/** Returns the text of `quorate doc article` as Markdown. */
export function articleReference(): string {
  const sections = articleSections.map(
    ({ title, playbook, modules }) => `- \`${title}\`: ${playbook} (${modules.join(', ')})`,
  );
  return [
    `## ${ARTICLE_TITLE}`,
    `The shipped playbooks follow this article by the vendor of BCM: ${ARTICLE_URL}`,
    '### The scenarios',
    ...articleScenarios.map(({ title, command }) => `${title}:\n\n\`\`\`\n${command}\n\`\`\``),
    '### The sections, each with its playbook and modules',
    sections.join('\n'),
    'Type `plan` instead of `run` to see the changes without making them. `quorate doc NAME` describes a playbook or a module.',
  ].join('\n\n');
}
