import type { Classification, Classifier } from '../effects.ts';
import { readOptions } from '../options.ts';
import { isDynamic } from '../shell-words.ts';
import { DIAGNOSTICS } from './diagnostics.ts';
import { type Reader, verbs } from './reader.ts';

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Programs that are read-only regardless of their arguments. */
export const ALWAYS_READ_ONLY: ReadonlySet<string> = new Set(
  words(`
    : [ [[ basename break cat cd cksum cmp comm continue cut df diff dirname du echo egrep exit expr false fgrep fold free getconf getent
    grep groups head id jobs jq last ls lsblk lscpu lsmod lsof md5sum nl nproc od paste pgrep pidof popd printenv printf ps pushd pwd read
    readlink realpath return rev seq sha1sum sha256sum sha512sum shift shopt sinfo sleep squeue sacct stat strings tac tail test tr true
    tty type umask uname unset uptime wait wc which who whoami zcat zgrep
  `),
);

/** Programs that change something, but neither members nor services, and may be run twice. */
export const HARMLESS: ReadonlySet<string> = new Set(words('logger mkdir sync touch'));

const KUBECTL = `-A --all-namespaces -n: --namespace: -o: --output: -l: --selector: --field-selector: --kubeconfig: --context: --cluster: -s:
  --server: --no-headers --show-labels --sort-by: --ignore-not-found? --request-timeout: -c: --container: --tail: --since: --previous -p
  --client? --short? -w --watch --timeout: --for:`;

const CURL = `-f --fail -s --silent -S --show-error -k --insecure -L --location -v --verbose -i --include -I --head -4 -6 -g --disable -m:
  --max-time: --connect-timeout: --cacert: --capath: --cert: -E: --key: --cert-type: --key-type: -H: --header: -u: --user: --noproxy:
  --resolve: -w: --write-out: -o: --output: --retry: --retry-delay: --compressed --http1.1 --http2 --tlsv1.2`;

/** Without a command that changes a table, iptables only lists rules or checks one. */
const IPTABLES: Reader = {
  options: `-L --list -S --list-rules -C --check -n --numeric -v --verbose -x --exact -w --wait --line-numbers -t: --table: -p: --protocol:
    -s: --source: -d: --destination: -i: -o: -m: -j: --dport: --dports: --sport: --state: --ctstate: --comment:`,
  operands: 'any',
};

const READERS: Readonly<Record<string, Reader>> = {
  ...DIAGNOSTICS,
  chronyc: {
    options: '-n -a -c -N -h: -p: -4 -6',
    operands: verbs('tracking|sources|sourcestats|activity|ntpdata|serverstats'),
  },
  awk: { options: '-F: -v:', operands: 'any' },
  cmha: { options: '', operands: verbs('status') },
  column: { options: '-t --table -s: --separator: -n -o: -N: -x -c:', operands: 'any' },
  command: { options: '-v -V', operands: 'any' },
  curl: {
    options: CURL,
    operands: 'any',
  },
  date: {
    options: '-u --utc --universal -R --rfc-email -I? --iso-8601? --rfc-3339: -d: --date: -r: --reference:',
    operands: 'any',
  },
  dig: { options: '', operands: 'any' },
  dmesg: {
    options: '-T --ctime -H --human -k --kernel -l: --level: -f: --facility: -x --decode --since: --until:',
    operands: 'none',
  },
  dpkg: { options: '-l --list -s --status -L --listfiles -S --search', operands: 'any' },
  env: { options: '-0 --null', operands: 'none' },
  file: { options: '-b --brief -i --mime -L --dereference', operands: 'any' },
  findmnt: { options: '-n -o: --output: -r -l -J -T: --target: -t: -b --noheadings', operands: 'any' },
  host: { options: '-t: -W: -4 -6', operands: 'any' },
  hostname: {
    options:
      '-s --short -f --fqdn --long -d --domain -i --ip-address -I --all-ip-addresses -A --all-fqdns -a --alias -y',
    operands: 'none',
  },
  ip: {
    options: '-4 -6 -o -oneline -br -brief -s -statistics -d -details -j -json -p -pretty -c? -color?',
    operands: verbs(
      'addr show|address show|a show|addr list|link show|link list|route show|route list|route get|neigh show|rule show|a$|addr$|address$|link$|route$|r$',
    ),
  },
  iptables: IPTABLES,
  ip6tables: IPTABLES,
  journalctl: {
    options: `-u: --unit: -n: --lines: -o: --output: -S: --since: -U: --until: -p: --priority: -b? --boot? -k --dmesg -e --pager-end -x
      --catalog -r --reverse -q --quiet --no-pager --utc -g: --grep: --case-sensitive? -t: --identifier: -a --all --disk-usage --no-hostname`,
    operands: 'any',
  },
  kubectl: {
    options: KUBECTL,
    operands: verbs(
      'get|describe|logs|top|version|cluster-info|api-resources|api-versions|explain|wait|auth can-i|config view|config current-context',
    ),
  },
  module: { options: '-t --terse -s --silent', operands: verbs('load|add|avail|list|show|purge|unload') },
  mount: { options: '-l --show-labels -t:', operands: 'none' },
  mountpoint: { options: '-q --quiet -d --fs-devno -x', operands: 'any' },
  netstat: { options: '-a -n -t -u -l -p -r -s -i -W -w -x -e -4 -6 --numeric', operands: 'none' },
  nft: { options: '-a --handle -j --json -n --numeric -s --stateless -t --terse', operands: verbs('list') },
  nslookup: { options: '', operands: 'any' },
  openssl: {
    options: `-noout -text -in: -dates -enddate -startdate -subject -issuer -fingerprint -serial -checkend: -ext: -purpose -connect: -servername:
      -CAfile: -cert: -key: -showcerts -verify: -brief -sha256 -inform: -nameopt: -modulus`,
    operands: verbs('x509|s_client|verify|version|crl'),
  },
  ping: { options: '-4 -6 -c: -w: -W: -i: -q -n -s: -I: -t:', operands: 'any' },
  rpm: {
    options: '-q --query -a --all -l --list -i --info -f: --file: -p --qf: --queryformat: -V --verify -qa -qi -ql',
    operands: 'any',
  },
  rsync: {
    options: `-a --archive -n --dry-run -i --itemize-changes -c --checksum -v --verbose -r -l -p -t -g -o -D -H --hard-links -A --acls -X --xattrs
      --delete --exclude: --list-only`,
    operands: 'any',
  },
  scontrol: { options: '-o --oneliner -d --details -a --all -Q', operands: verbs('show|ping|version') },
  set: { options: '-e -u -x -o: -v -f -E', operands: 'any' },
  sort: {
    options:
      '-b -d -f -g -h -i -M -n -R -r -V -c -C -k: --key: -t: --field-separator: -u --unique -z -s --reverse --numeric-sort',
    operands: 'any',
  },
  ss: {
    options: '-a -n -t -u -l -p -r -s -i -e -m -o -4 -6 -x -H --numeric --tcp --listening --processes --no-header',
    operands: 'any',
  },
  sysctl: { options: '-a --all -b --binary -e --ignore -n --values -N --names', operands: 'any' },
  timedatectl: {
    options: '--no-pager -p: --property: --value -a',
    operands: verbs('$|status|show|timesync-status|show-timesync|list-timezones'),
  },
  uniq: { options: '-c --count -d --repeated -u --unique -i -f: -s: -w: -D', operands: 'none' },
};

const outputs = (args: readonly string[], name: string): readonly string[] =>
  readOptions(args, CURL, 'anywhere').given.get(name) ?? [];

/** Extra conditions that a program's arguments must meet for the call to be read-only. */
const EXTRA_CONDITIONS: Readonly<Record<string, (args: readonly string[]) => boolean>> = {
  // With any other argument, `date` sets the time.
  date: args =>
    args.every((word, at) => /^[-+]/.test(word) || /^(-d|-r|--date|--reference|--rfc-3339)$/.test(args[at - 1] ?? '')),
  // An awk script can write files and run commands.
  awk: args => !args.some(word => /[|>@]|system|getline/.test(word)),
  curl: args =>
    readOptions(args, CURL, 'anywhere').operands.every(url => /^(https?:\/\/)?[^:/]+(:\d+)?(\/|$)/.test(url)) &&
    ['-o', '--output'].every(name => outputs(args, name).every(path => /^(-|\/dev\/null)$/.test(path))) &&
    !args.some(word => word.includes('%output')),
  dpkg: args => /^(-[lsLS]|--(list|status|listfiles|search))$/.test(args[0] ?? ''),
  // Without one of these modes, mdadm manages the array.
  mdadm: args => /^(-[DEQ]|--(detail|examine|query))$/.test(args[0] ?? ''),
  // A semicolon begins another command.
  nft: args => !args.some(word => /[;\n]/.test(word)),
  // Some logs of smartctl take values, which change the disk's settings.
  smartctl: args => !args.some(word => word.includes(',') && /sct|sasphy|sataphy|background/.test(word)),
  rpm: args => /^(-q\w*|--query|-V|--verify)$/.test(args[0] ?? ''),
  // `NAME=VALUE` sets a value even without -w.
  sysctl: args => !args.some(word => word.includes('=') || isDynamic(word)),
  // Only local paths are allowed, because rsync can be told to run a command on the remote side.
  rsync: args =>
    args.some(word => /^(--dry-run|--list-only|-[a-zA-Z]*n[a-zA-Z]*)$/.test(word)) &&
    !args.some(word => /^[^-/][^/]*:/.test(word)),
};

/** Classifies a call of a listed program as read-only if all its arguments are understood. */
export const classifyReader: Classifier = ({ program, args }): Classification => {
  const known = Object.hasOwn(READERS, program) ? READERS[program] : undefined;
  if (!known) return undefined;
  const { operands, understood } = readOptions(args, known.options, 'anywhere');
  // A word whose value is unknown could turn out to be an option.
  if (!understood || operands.some(word => isDynamic(word) && /^[$`]/.test(word))) return undefined;
  if (EXTRA_CONDITIONS[program]?.(args) === false) return undefined;
  if (known.operands === 'none') return operands.length === 0 ? 'read-only' : undefined;
  const text = `${operands.join(' ')} `;
  const allowed = known.operands === 'any' || known.operands.some(verb => isVerb(verb, text));
  return allowed ? 'read-only' : undefined;
};

const isVerb = (verb: string, text: string): boolean =>
  verb.endsWith('$') ? text === `${verb.slice(0, -1)} ` : text.startsWith(`${verb} `);
