import { type Json, parseJson } from '../../../core/value.ts';
import type { Facts } from './facts-schema.ts';
import { hardwareFacts, memoryFacts, mountsOf, processorFacts } from './hardware-facts.ts';
import { networkFacts } from './network-facts.ts';
import { linesOf, pairOf, type Sections, settings } from './sections.ts';

/** Parses the output of `GATHER_FACTS`. Facts that the host does not report are omitted. */
export function parseFacts(output: string): Facts {
  const sections = new Map(
    output.split(/^== /m).map(part => {
      const end = part.indexOf('\n');
      return [part.slice(0, end), part.slice(end + 1).replace(/\n{1,2}$/, '')] as const;
    }),
  );
  const section: Sections = name => sections.get(name) ?? '';
  const facts = {
    ...systemFacts(section),
    ...distributionFacts(section),
    ...processorFacts(section),
    ...memoryFacts(section),
    ...networkFacts(section),
    ...dateFacts(section),
    ...userFacts(section),
    ...hardwareFacts(section),
    mounts: mountsOf(section),
    local: localFacts(section('local')),
  };
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined));
}

function systemFacts(section: Sections): Facts {
  const [system = '', nodename = '', kernel = '', kernel_version = '', machine = ''] = linesOf(section('uname'));
  // As in Python, it is the first name of the host's address that has a domain.
  const [, ...names] = linesOf(section('names'))[0]?.split(/\s+/) ?? [];
  const fqdn = names.find(name => name.includes('.')) ?? names[0] ?? nodename;
  const [pythonPath = '', pythonVersion = ''] = linesOf(section('python'));
  const python_version = pythonVersion.replace(/^Python /, '');
  const numbers = python_version.split('.').map(Number);
  const [major, minor, micro] = numbers;
  const init = section('init');
  return {
    system,
    nodename,
    kernel,
    kernel_version,
    machine,
    architecture: machine,
    fqdn,
    hostname: nodename.replace(/\..*/, ''),
    domain: fqdn.includes('.') ? fqdn.replace(/^[^.]*\./, '') : '',
    service_mgr: init === 'init' ? 'sysvinit' : init,
    machine_id: section('machine-id'),
    uptime_seconds: Math.floor(Number(section('uptime').split(' ')[0])),
    cmdline: commandLine(section('cmdline')),
    fips: section('fips') === '1',
    selinux: { status: section('selinux') === '' ? 'disabled' : 'enabled' },
    ...(pythonPath === ''
      ? {}
      : {
          python_version,
          python: {
            executable: pythonPath,
            type: 'cpython',
            has_sslcontext: true,
            version: { major, minor, micro, releaselevel: 'final', serial: 0 },
            version_info: [...numbers, 'final', 0],
          },
        }),
    ...virtualization(section('virt')),
  };
}

/** Parses the kernel's command line. Parameters without a value become true. */
function commandLine(text: string): Readonly<Record<string, Json>> {
  return Object.fromEntries(
    text.split(/\s+/).flatMap(word => {
      const [name = '', ...value] = word.split('=');
      return name === '' ? [] : [[name, value.length === 0 ? true : value.join('=')]];
    }),
  );
}

/** Maps the output of systemd-detect-virt to Ansible's virtualization names, if they differ. */
const virtualizations: ReadonlyMap<string | undefined, string> = new Map([
  ['systemd-nspawn', 'container'],
  ['container-other', 'container'],
  ['amazon', 'kvm'],
  ['qemu', 'kvm'],
  ['microsoft', 'VirtualPC'],
  ['oracle', 'virtualbox'],
  ['vmware', 'VMware'],
]);

function virtualization(text: string): Facts {
  const type = linesOf(text).find(line => line !== 'none' && line !== '');
  return {
    virtualization_type: virtualizations.get(type) ?? type ?? 'NA',
    virtualization_role: type === undefined ? 'NA' : 'guest',
  };
}

const families: Readonly<Record<string, string>> = {
  debian: 'Debian',
  rhel: 'RedHat',
  fedora: 'RedHat',
  suse: 'Suse',
  alpine: 'Alpine',
  arch: 'Archlinux',
};

/** Ansible's names for the distributions whose `NAME` in /etc/os-release differs from them. */
const distributions: Readonly<Record<string, string>> = {
  debian: 'Debian',
  rhel: 'RedHat',
  rocky: 'Rocky',
  almalinux: 'AlmaLinux',
  centos: 'CentOS',
  ol: 'OracleLinux',
  sles: 'SLES',
  arch: 'Archlinux',
};

const managers: Readonly<Record<string, string>> = { 'apt-get': 'apt', dnf5: 'dnf5' };

/** These distributions have their minor version only in a file of their own. */
const versionFiles: Readonly<Record<string, string>> = { centos: 'redhat-release', debian: 'debian-version' };

function distributionFacts(section: Sections): Facts {
  const release = settings(section('os-release'));
  const { ID = '', ID_LIKE = '', NAME = '', VERSION = '', VERSION_CODENAME = '' } = release;
  const [, code = ''] = /\(([^()]+)\)/.exec(VERSION) ?? [];
  const versionFile = versionFiles[ID];
  const fullVersion = versionFile === undefined ? undefined : /\b\d+\.\d+/.exec(section(versionFile))?.[0];
  const version = fullVersion ?? release.VERSION_ID ?? '';
  const [major = '', minor] = version.split('.');
  const manager = section('managers').split('\n')[0]?.replace(/^.*\//, '') ?? '';
  return {
    distribution: distributions[ID] ?? NAME,
    distribution_version: version,
    distribution_major_version: major,
    ...(minor === undefined ? {} : { distribution_minor_version: minor }),
    distribution_release: VERSION_CODENAME || code,
    os_family: [ID, ...ID_LIKE.split(' ')].map(id => families[id]).find(family => family !== undefined) ?? NAME,
    pkg_mgr: managers[manager] ?? manager,
    lsb: lsbOf(section),
  };
}

/**
 * The names of the parts of `lsb` in the output of `lsb_release`; /etc/lsb-release has them as `DISTRIB_ID` and so on.
 */
const lsbLabels = { id: 'Distributor ID', description: 'Description', release: 'Release', codename: 'Codename' };

function lsbOf(section: Sections): Readonly<Record<string, string>> {
  const printed = new Map(linesOf(section('lsb')).map(line => pairOf(line, ':')));
  const written = settings(section('lsb-release'));
  const parts = Object.entries(lsbLabels).flatMap(([name, label]) => {
    const value = printed.size > 0 ? printed.get(label) : written[`DISTRIB_${name.toUpperCase()}`];
    if (value === undefined) return [];
    return [[name, value], ...(name === 'release' ? [['major_release', value.replace(/\..*/, '')]] : [])];
  });
  return Object.fromEntries(parts);
}

/** Returns the name of the time zone in January or in July, whichever is further ahead of UTC. */
function summerTimeZone(section: Sections): string | undefined {
  const [january = [], july = []] = linesOf(section('seasons')).map(line => line.split(' '));
  return Number(january[0]) > Number(july[0]) ? january[1] : july[1];
}

function dateFacts(section: Sections): Facts {
  const [local = '', universal = ''] = linesOf(section('date'));
  const [utc = '', micro = '000000'] = universal.split(' ');
  const words = local.split(' ');
  const [year = '', month = '', day = '', hour = '', minute = '', second = ''] = words;
  const [epoch = '', tz = '', tz_offset = '', weekday = '', weekday_number = '', weeknumber = ''] = words.slice(6);
  const [date, time] = [`${year}-${month}-${day}`, `${hour}:${minute}:${second}`];
  return {
    date_time: {
      year,
      month,
      day,
      hour,
      minute,
      second,
      date,
      time,
      epoch,
      epoch_int: epoch,
      tz,
      tz_dst: summerTimeZone(section) ?? tz,
      tz_offset,
      weekday,
      weekday_number,
      weeknumber,
      iso8601: `${utc}Z`,
      iso8601_micro: `${utc}.${micro}Z`,
      iso8601_basic: `${year}${month}${day}T${hour}${minute}${second}${micro}`,
      iso8601_basic_short: `${year}${month}${day}T${hour}${minute}${second}`,
    },
  };
}

function userFacts(section: Sections): Facts {
  const [uid = '', gid = '', user_id = ''] = linesOf(section('id'));
  const [, , , , user_gecos = '', user_dir = '', user_shell = ''] = section('passwd').split(':');
  const env = linesOf(section('env')).flatMap((line): [string, string][] => {
    const at = line.indexOf('=');
    return at < 1 ? [] : [[line.slice(0, at), line.slice(at + 1).replaceAll('\u0001', '\n')]];
  });
  return {
    user_uid: Number(uid),
    user_gid: Number(gid),
    user_id,
    user_gecos,
    user_dir,
    user_shell,
    env: Object.fromEntries(env),
  };
}

/** Parses the local facts from `/etc/ansible/facts.d/NAME.fact`, which are JSON or INI files. */
function localFacts(text: string): Readonly<Record<string, Json>> {
  return Object.fromEntries(
    text
      .split(/^-- /m)
      .slice(1)
      .map((part): [string, Json] => {
        const end = part.indexOf('\n');
        const [name, content] = [part.slice(0, end), part.slice(end + 1).trim()];
        const json = parseJson(content);
        return [name, json === undefined ? iniOf(content) : json];
      }),
  );
}

function iniOf(text: string): Readonly<Record<string, Json>> {
  const groups = text.split(/^\[/m).slice(1);
  return Object.fromEntries(
    groups.map(group => {
      const [name = '', ...lines] = group.split('\n');
      const pairs = lines
        .filter(line => line.includes('=') && !/^[#;]/.test(line))
        .map(line => pairOf(line, '='))
        .map(([key, value]) => [key.toLowerCase(), value]);
      return [name.replace(/\].*/, ''), Object.fromEntries(pairs)];
    }),
  );
}
