// Installs the Debian packages that the checks need and this machine lacks. Without the permission to, it says what is missing.
// `--kubernetes` adds the programs for CI's chain on kubeadm, and fails if anything is missing. `--full` adds all that
// `npm run e2e:full` needs.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { STACK_NAMES, USUAL_STACK } from '../src/lab/kubeadm/layout.ts';
import { thisMachine, thisProcess } from '../src/lab/machine.ts';
import { installMissing, labRequirements, type Missing } from '../src/lab/requirements.ts';
import { installKubernetes } from './kubernetes.ts';
import { installPromtool } from './promtool.ts';
import { installS3Server } from './s3-server.ts';

/** The packages that tests need besides those of the practice cluster, each with a path that shows it is installed. */
const testPackages = {
  'openssh-server': '/usr/sbin/sshd',
  sudo: '/usr/bin/sudo',
  clustershell: '/usr/bin/clush',
  'busybox-static': '/bin/busybox',
  shellcheck: '/usr/bin/shellcheck',
  // The reader of BCM's exclude lists is compared with it.
  rsync: '/usr/bin/rsync',
  // Copies of snapshots off the site.
  age: '/usr/bin/age',
  rclone: '/usr/bin/rclone',
  // Shows and prints the report of a run.
  chromium: '/usr/bin/chromium',
  // The manual's lines that show lint's findings in an editor.
  vim: '/usr/bin/vim.basic',
  neovim: '/usr/bin/nvim',
  // Expressions, templates and filters are compared with the originals.
  'python3-jinja2': '/usr/lib/python3/dist-packages/jinja2',
  'ansible-core': '/usr/lib/python3/dist-packages/ansible',
  'python3-passlib': '/usr/lib/python3/dist-packages/passlib',
};

const fullPackages = {
  // Ansible's `synchronize`.
  ansible: '/usr/lib/python3/dist-packages/ansible_collections/ansible/posix',
  // It slows down the disks of a practice cluster for a recording.
  strace: '/usr/bin/strace',
};
const isFull = process.argv.includes('--full');
const isForKubeadm = process.argv.includes('--kubernetes');

const machine = thisMachine({
  packageRoot: fileURLToPath(new URL('..', import.meta.url)),
  environment: process.env,
  signal: new AbortController().signal,
  say: line => console.log(`setup: ${line}`),
});
const lacking = [
  ...(await labRequirements({ ...thisProcess, path: process.env.PATH ?? '' })),
  ...Object.entries({ ...testPackages, ...(isFull && fullPackages) })
    .filter(([, path]) => !existsSync(path))
    .map(([name]): Missing => ({ what: name, remedy: `apt-get install ${name}`, debianPackage: name })),
];
const mayInstall = process.getuid?.() === 0 && existsSync('/usr/bin/apt-get');
const missing = mayInstall ? await installMissing(machine, lacking) : lacking;
if (isFull && mayInstall) await installPromtool(machine);
if (isFull && mayInstall)
  missing.push(...(await installKubernetes(machine, STACK_NAMES)), ...(await installS3Server(machine)));
if (isForKubeadm && mayInstall) missing.push(...(await installKubernetes(machine, [USUAL_STACK])));
for (const { what, remedy } of missing) console.log(`setup: ${what} is missing: ${remedy}`);
if (missing.length > 0) console.log('setup: without it the tests that need it are skipped; under CI=true they fail');
if (missing.length > 0 && isForKubeadm) process.exitCode = 1;
