// Loads that work on five hosts of a practice cluster.
import { type Files, type Load, play, times } from './load.ts';

/** A role as people write them: it installs, configures and starts a service. */
function role(name: string): Files {
  const folder = `/opt/load/${name}`;
  const created = { create: true, mode: '0644' };
  const tasks = [
    { file: { path: folder, state: 'directory', mode: '0755' } },
    { template: { src: 'agent.conf.j2', dest: `${folder}/agent.conf`, mode: '0644' }, notify: `Restart ${name}` },
    { copy: { src: 'agent.service', dest: `/etc/systemd/system/${name}.service`, mode: '0644' } },
    {
      lineinfile: { path: `${folder}/limits`, regexp: '^{{ item }} ', line: '{{ item }} 65536', ...created },
      loop: '{{ limits }}',
    },
    { blockinfile: { path: `${folder}/motd`, block: 'agent on {{ inventory_hostname }}', ...created } },
    { systemd: { name, state: 'started', enabled: true } },
    { stat: { path: `${folder}/agent.conf` } },
    { uri: { url: 'http://127.0.0.1:22/', status_code: [-1, 200] } },
  ];
  const files = {
    'defaults/main.yml': 'agent_port: 9100\nlimits: [nofile, nproc, memlock]\n',
    'templates/agent.conf.j2': '# {{ ansible_managed }}\nhost={{ ansible_facts.hostname }}\nport={{ agent_port }}\n',
    'files/agent.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    'handlers/main.yml': JSON.stringify([{ name: `Restart ${name}`, systemd: { name, state: 'restarted' } }]),
    'tasks/main.yml': JSON.stringify(tasks),
  };
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`roles/${name}/${path}`, text]));
}

function roles(count: number): Files {
  const names = times(count, n => `agent${n}`);
  return Object.assign({ 'site.yml': JSON.stringify([{ hosts: 'all', roles: names }]) }, ...names.map(role));
}

const firstRun: Load = {
  title: size => `${size} × a usual role`,
  size: 1,
  files: roles,
  reset: `cd /etc/systemd/system && rm -rf /opt/load && for unit in agent*.service; do
    [ ! -e "$unit" ] || { systemctl disable --quiet --now "$unit" && rm "$unit"; }
  done`,
};

const edits: Load = {
  title: size => `${size} × \`lineinfile\``,
  size: 20,
  files: size => play(times(size, n => ({ lineinfile: { path: '/root/lines', line: `line ${n}`, create: true } }))),
  reset: 'rm -f /root/lines',
};

/** What the public roles for accounts do. */
const accounts: Load = {
  title: size => `${size} accounts with their keys`,
  size: 3,
  files: size => {
    const loop = times(size, n => `person${n}`);
    const keys = { dest: '/home/{{ item }}/.ssh/authorized_keys', content: 'ssh-ed25519 AAAA {{ item }}\n' };
    return play([
      { group: { name: 'people' } },
      { user: { name: '{{ item }}', group: 'people', shell: '/bin/sh' }, loop },
      { file: { path: '/home/{{ item }}/.ssh', state: 'directory', owner: '{{ item }}', mode: '0700' }, loop },
      { copy: { ...keys, owner: '{{ item }}', mode: '0600' }, loop },
    ]);
  },
  reset: 'rm -rf /home/person* && sed -i "/^person\\|^people/d" /etc/passwd /etc/shadow /etc/group /etc/gshadow',
};

/** What the public roles for hardening do: they look for files, and correct each. */
const hardening: Load = {
  title: size => `hardening ${size} files`,
  size: 5,
  files: size => {
    const each = { loop: '{{ found.files }}', loop_control: { label: '{{ item.path }}' } };
    return play([
      { shell: `mkdir /opt/loose && for n in $(seq ${size}); do echo "Permit yes" > /opt/loose/$n.conf; done` },
      { find: { paths: '/opt/loose', patterns: '*.conf' }, register: 'found' },
      { file: { path: '{{ item.path }}', mode: 'go-rwx' }, ...each },
      { replace: { path: '{{ item.path }}', regexp: '^Permit yes$', replace: 'Permit no' }, ...each },
    ]);
  },
  reset: 'rm -rf /opt/loose',
};

/** The manual's play for one member after the other, with settings in place of the restart. */
const inTurn: Load = {
  title: size => `${size} settings with \`serial: 1\``,
  size: 3,
  files: size => {
    const setting = { dest: '/opt/tuned-{{ item }}', content: '{{ ansible_facts.memtotal_mb }}\n', mode: '0644' };
    const tasks = [{ copy: setting, loop: times(size, String) }, { command: 'systemctl is-active etcd' }];
    return { 'site.yml': JSON.stringify([{ hosts: 'all', serial: 1, tasks }]) };
  },
  reset: 'rm -f /opt/tuned-*',
};

export const loadsOfOtherHosts: readonly Load[] = [firstRun, edits, accounts, hardening];

export const loadsOfMembers: readonly Load[] = [
  firstRun,
  { title: size => `${size} × that role, when nothing is left to change`, size: 1, files: roles },
  {
    title: size => `${size} scripts`,
    size: 10,
    files: size => play(times(size, () => ({ command: '/root/tune' }))),
    reset: 'echo "#!/bin/sh" > /root/tune && chmod +x /root/tune',
  },
  inTurn,
];
