// The one list of the programs that tests may start. The set-up installs from it (install.ts), and the tests of a step run with
// a PATH that has only these programs and Debian's essential ones (test/support/declared-path.ts). Unit tests start none.
import { machine } from 'node:os';
import { tools } from '../src/lab/requirements.ts';

/** The steps whose tests start programs. `full` stands for `npm run e2e:full` and `npm run record`. */
export const STEPS_WITH_PROGRAMS = ['smoke', 'main-job', 'integration', 'e2e', 'full'] as const;
export type Step = (typeof STEPS_WITH_PROGRAMS)[number];

export interface Need {
  /** The Debian package. Without one, the machine has to bring the programs, and they are looked up on its PATH. */
  readonly debianPackage?: string;
  readonly programs: readonly string[];
  /** For a package that is not only programs: a path that shows that it is installed. */
  readonly path?: string;
}

const PYTHON_MODULES = '/usr/lib/python3/dist-packages';

const from = (debianPackage: string, ...programs: string[]): Need => ({ debianPackage, programs });
const pythonModule = (debianPackage: string, folder: string): Need => ({
  debianPackage,
  programs: [],
  path: `${PYTHON_MODULES}/${folder}`,
});

export const library = (debianPackage: string, file: string): Need => ({
  debianPackage,
  programs: [],
  path: `/usr/lib/${machine()}-linux-gnu/${file}`,
});

// sshd is only unpacked (unpacked.ts). It links to libwrap, and gets the user that it needs from nss_wrapper.
const ssh = [
  from('openssh-client', 'ssh', 'scp', 'ssh-keygen'),
  library('libwrap0', 'libwrap.so.0'),
  library('libnss-wrapper', 'libnss_wrapper.so'),
];

export const PRACTICE_CLUSTER: readonly Need[] = [
  ...tools.map(({ debianPackage, command }) => from(debianPackage, command)),
  from('mount', 'mount', 'umount'),
  from('apt', 'apt-config', 'apt-get'),
  from('gpgv', 'gpgv'),
];

/** quorate runs on the Node in the PATH. */
const node: Need = { programs: ['node'] };

const checkout: readonly Need[] = [node, { programs: ['npm'] }, from('git', 'git')];

const offsiteCopies = [from('age', 'age', 'age-keygen'), from('rclone', 'rclone')];

const ansible = [
  from(
    'ansible-core',
    'ansible',
    'ansible-doc',
    'ansible-galaxy',
    'ansible-inventory',
    'ansible-playbook',
    'ansible-vault',
  ),
  from('python3', 'python3'),
  pythonModule('python3-jinja2', 'jinja2'),
  pythonModule('python3-passlib', 'passlib'),
];

const integration = [
  ...ssh,
  // Tests that need a real etcd take it from the image of the practice cluster.
  ...PRACTICE_CLUSTER,
  ...checkout,
  ...offsiteCopies,
  ...ansible,
  from('rsync', 'rsync'),
  from('sudo', 'sudo'),
  from('procps', 'ps', 'kill', 'pgrep'),
  from('iproute2', 'ss'),
  from('curl', 'curl'),
  from('openssl', 'openssl'),
  from('clustershell', 'clush', 'nodeset'),
  from('busybox-static', 'busybox'),
  from('shellcheck', 'shellcheck'),
  // It shows and prints the report of a run.
  from('chromium', 'chromium'),
  // The manual has lines that show lint's findings in these editors.
  from('vim', 'vim.basic'),
  from('neovim', 'nvim'),
];

const e2e: readonly Need[] = [
  ...ssh,
  ...PRACTICE_CLUSTER,
  ...checkout,
  // It fetches Kubernetes from conda-forge.
  { programs: ['micromamba'] },
];

export const NEEDS: Readonly<Record<Step, readonly Need[]>> = {
  smoke: [node, ...ssh],
  'main-job': [node, ...PRACTICE_CLUSTER],
  integration,
  e2e,
  full: [
    ...integration,
    ...e2e,
    // It has Ansible's `synchronize`.
    pythonModule('ansible', 'ansible_collections/ansible/posix'),
    // It slows down the disks of a practice cluster for a recording.
    from('strace', 'strace'),
    from('rpm', 'rpm', 'rpmbuild'),
  ],
};

export const isStepWithPrograms = (name: string): name is Step => Object.hasOwn(NEEDS, name);
