// The shell scripts that `npm run test:new-debian` types. Their commands come from the README, the manual and the workflow.
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { shellCommand } from '../../src/core/manual-steps.ts';
import { filesOfPage } from '../../test/support/files-of-page.ts';

/** The path has a space, and is below root's home, which other users cannot enter. */
export const CLONE = '/root/my projects/quorate';
/** A bare copy of the repository, which stands in for a git server. */
export const REPOSITORY = '/srv/quorate.git';
const GIT_URL = `git+file://${REPOSITORY}`;

/** Scripts by their titles. They run in this order on one machine, and each begins in the clone. */
type Scripts = Readonly<Record<string, readonly string[]>>;

interface GitHubJob {
  readonly steps: readonly { readonly run?: string }[];
}

const read = (path: string): string => readFileSync(path, 'utf8');

/** Returns the first group of a pattern in a page. */
function quoteFrom(page: string, pattern: RegExp): string {
  const text = pattern.exec(read(page))?.[1];
  if (text === undefined) throw new Error(`${page} has nothing that matches ${pattern}`);
  return text;
}

const commandsOf = ({ steps }: GitHubJob): readonly string[] => steps.flatMap(({ run }) => run ?? []);

/** Gives a script its own global packages, so that it cannot pass with the quorate of an earlier one. */
const NEW_PREFIX = 'export npm_config_prefix=$(mktemp -d); PATH=$npm_config_prefix/bin:$PATH';
const IN_NEW_FOLDER = 'cd "$(mktemp -d)"';
const tryOut = (quorate = 'quorate'): string => `${quorate} new playbook first; ${quorate} lint first.yml`;

function installations(): Scripts {
  const page = 'docs/installing.md';
  const from = (source: string): string =>
    quoteFrom(page, new RegExp(`^\\| ${source} \\| \`(.*?)\``, 'm')).replace('git+URL', GIT_URL);
  const globally = (...lines: string[]): readonly string[] => [NEW_PREFIX, ...lines, IN_NEW_FOLDER, tryOut()];
  return {
    'from a clone': globally(from('a clone')),
    'from git, for all projects': globally(IN_NEW_FOLDER, from('git, for all projects')),
    'from git, into a project': [
      IN_NEW_FOLDER,
      'npm init --yes',
      from('git, into a project'),
      tryOut('npx --no quorate'),
    ],
    'the release': [quoteFrom(page, /^(npm run release)$/m)],
    "the release's npm package": globally('cd release', from('a release')),
    "the release's installer, and its removal": [
      // The installer checks for ssh, which every head node has.
      'apt-get update -qq; apt-get install -qq --no-install-recommends openssh-client > /dev/null',
      'cd release',
      quoteFrom(page, /^(sh quorate-\S+\.run)$/m).replace('x64', process.arch),
      IN_NEW_FOLDER,
      tryOut(),
      quoteFrom(page, /`(rm -r \/opt\/quorate.*?)`/),
      'test ! -L /usr/local/bin/quorate',
    ],
  };
}

/** Imitates GitLab's Docker runner, which creates the checkout and the folders above it with umask 0000. */
const gitLabCheckout = (project: string): readonly string[] => [
  'umask 0000',
  `export GITLAB_CI=true CI_PROJECT_DIR=/builds/group/${project}`,
  'mkdir -p /builds/group; cp -R --no-preserve=mode ~/playbooks "$CI_PROJECT_DIR"; cd "$CI_PROJECT_DIR"',
];

function ciJobs(): Scripts {
  const files = filesOfPage(read('docs/lint.md'));
  const gitHub = parse(files['.github/workflows/playbooks.yml'] ?? '').jobs.playbooks;
  const gitLab = parse(files['.gitlab-ci.yml'] ?? '').playbooks;
  const template = parse(read('.gitlab/lint.yml'))['quorate-lint'];
  return {
    'a repository of playbooks': [
      quoteFrom('docs/lint.md', /^## In CI$.*?```sh\n(.*?)```/ms),
      `cd ~/playbooks; '${CLONE}/bin/quorate' new playbook restart; echo '{}' > quorate.yml`,
    ],
    'the GitHub job': [NEW_PREFIX, 'cd ~/playbooks', ...commandsOf(gitHub)],
    'the GitLab job': [
      NEW_PREFIX,
      ...gitLabCheckout('job'),
      ...gitLab.before_script,
      ...gitLab.script,
      `grep '<testcase' "$CI_PROJECT_DIR/${gitLab.artifacts.reports.junit}"`,
      `grep -Fx '[]' "$CI_PROJECT_DIR/${gitLab.artifacts.reports.codequality}"`,
    ],
    'the GitLab template': [
      NEW_PREFIX,
      ...gitLabCheckout('template'),
      quoteFrom('docs/reference/lint-settings.md', /before_script:\n +- (.*)/).replace(/git\+https\S+COMMIT/, GIT_URL),
      ...template.script,
      `grep -Fx '[]' "$CI_PROJECT_DIR/${template.artifacts.reports.codequality}"`,
    ],
  };
}

/** Imitates GitHub's runner, which has an ordinary user who may use sudo. */
function workflow(): Scripts {
  const job = parse(read('.github/workflows/checks.yml')).jobs['real-programs'];
  const steps = commandsOf(job).map(step => shellCommand(['runuser', '--user=runner', '--', 'bash', '-ec', step]));
  return {
    'the job real-programs, as an ordinary user': [
      'apt-get update -qq; apt-get install -qq sudo > /dev/null',
      // The package must not start its server, because this machine shares the network of the real one.
      "printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d",
      "useradd --create-home --shell /bin/bash runner; echo 'runner ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/runner",
      `git clone --quiet --no-hardlinks ${REPOSITORY} '/home/runner/my work'; cd '/home/runner/my work'; chown -R runner: .`,
      ...steps,
    ],
  };
}

export interface Part {
  readonly scripts: Scripts;
  readonly mayEnableServers?: true;
}

export const PARTS: Readonly<Record<string, Part>> = {
  start: {
    scripts: {
      'npm start': [
        "trap 'bin/quorate demo --down' EXIT",
        quoteFrom('README.md', /^(npm start\b.*)/m),
        // This fails if the demo has fallen back to local processes.
        'bin/quorate lab exec --name demo headnode -- true',
      ],
    },
  },
  test: { scripts: { 'npm test': [quoteFrom('README.md', /^(npm test\b.*)/m)] } },
  install: { scripts: { ...installations(), ...ciJobs() } },
  workflow: { scripts: workflow(), mayEnableServers: true },
};
