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

export const loadsOfOtherHosts: readonly Load[] = [firstRun, edits];

export const loadsOfMembers: readonly Load[] = [
  firstRun,
  { title: size => `${size} × that role, when nothing is left to change`, size: 1, files: roles },
  {
    title: size => `${size} scripts`,
    size: 10,
    files: size => play(times(size, () => ({ command: '/root/tune' }))),
    reset: 'echo "#!/bin/sh" > /root/tune && chmod +x /root/tune',
  },
];
