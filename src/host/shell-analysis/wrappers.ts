import type { OptionTable } from './options.ts';

/** A program that runs the command which follows its own options. */
export interface Wrapper {
  readonly options: OptionTable;
  /**
   * The number of operands between the wrapper's options and the command, such as the duration of `timeout` or the
   * container of `docker exec`.
   */
  readonly before?: number;
  /**
   * With `text`, the remaining words are joined into a shell script. With `arguments`, they are a shell's arguments. By
   * default they are an argv.
   */
  readonly gives?: 'text' | 'arguments';
  /** The options whose value is a shell script to run. */
  readonly command?: readonly string[];
  /** The target hosts are named either by the first operand or by one of the listed options. */
  readonly hosts?: 'first' | readonly string[];
  /** The options that name the directory to run in. */
  readonly folder?: readonly string[];
  /** Set if the wrapper, when given no command, starts a shell that reads commands from stdin. */
  readonly isShell?: true;
  /** Set if the wrapper changes nothing itself and runs the normal system program of the given name. */
  readonly transparent?: true;
  /** The options that cancel `transparent`, because they write a file or look for programs elsewhere. */
  readonly writes?: readonly string[];
}

const SU = `-l --login -m -p --preserve-environment -P --pty -f --fast -c: --command: --session-command: -g: --group:
  -G: --supp-group: -s: --shell: -w: --whitelist-environment: -u: --user:`;

const CONTAINER = `-d --detach -i --interactive --stdin -t --tty --privileged -q --quiet -s --sync --latest -l --detach-keys: -e: --env:
  --env-file: -u: --user: -w: --workdir: --timeout: -c: --container: -n: --namespace: --context: --kubeconfig: --pod-running-timeout:`;

const NAMESPACES = `-m? --mount? -u? --uts? -i? --ipc? -n? --net? -p? --pid? -C? --cgroup? -U? --user? -T? --time? -S: --setuid: -G: --setgid:
  -r? --root? -w? --wd? --wdns: -W: -a --all -t: --target: --preserve-credentials -e --env -F --no-fork -f --fork --kill-child?
  --mount-proc? --map-root-user --map-user: --map-group: -c --map-current-user --propagation: --setgroups: -R: --monotonic: --boottime:`;

const TRACE = `-a: -b: -c -C -d -D -e: -E: -f -ff -F -h -i -I: -k -l: -n -N -o: -O: -p: -P: -q -qq -r -s: -S -t -tt -ttt -T -u: -U: -v -V -w
  -x: -xx -X: -y -yy -Y -z -Z`;

/** The wrappers, keyed by program name and, for some, a subcommand such as `docker exec`. */
export const WRAPPERS: Readonly<Record<string, Wrapper>> = {
  sudo: {
    options: `-A -b -B -E -e -H -i -K -k -l -n -N -P -S -s -V -v -C: -D: -g: -h: -p: -R: -r: -T: -t: -U: -u: --askpass --background --bell
      --preserve-env? --edit --set-home --login --list --non-interactive --no-update --preserve-groups --stdin --shell --validate
      --reset-timestamp --remove-timestamp --close-from: --chdir: --group: --host: --prompt: --chroot: --role: --type: --command-timeout:
      --other-user: --user:`,
    folder: ['-D', '--chdir'],
    writes: ['-R', '--chroot'],
    isShell: true,
    transparent: true,
  },
  doas: { options: '-L -n -s -C: -u:', isShell: true, transparent: true },
  su: { options: SU, command: ['-c', '--command', '--session-command'], before: 1, gives: 'arguments', isShell: true },
  runuser: { options: SU, command: ['-c', '--command', '--session-command'], isShell: true, transparent: true },
  timeout: {
    options: '-k: --kill-after: -s: --signal: --foreground -f --preserve-status -p -v --verbose',
    before: 1,
    transparent: true,
  },
  nice: { options: '-n: --adjustment: -0 -1 -2 -3 -4 -5 -6 -7 -8 -9', transparent: true },
  ionice: { options: '-c: --class: -n: --classdata: -t --ignore', transparent: true },
  nohup: { options: '' },
  setsid: { options: '-c --ctty -f --fork -w --wait', transparent: true },
  env: {
    options: `-i --ignore-environment -0 --null -v --debug -u: --unset: -C: --chdir: -S: --split-string: --block-signal?
      --default-signal? --ignore-signal?`,
    command: ['-S', '--split-string'],
    folder: ['-C', '--chdir'],
    transparent: true,
  },
  stdbuf: { options: '-i: --input: -o: --output: -e: --error:', transparent: true },
  taskset: { options: '-a --all-tasks -c --cpu-list', before: 1, transparent: true },
  chrt: {
    options: `-b --batch -d --deadline -f --fifo -i --idle -o --other -r --rr -R --reset-on-fork -v --verbose -T: --sched-runtime:
      -P: --sched-period: -D: --sched-deadline:`,
    before: 1,
    transparent: true,
  },
  time: { options: '-p --portability -v --verbose -q --quiet -f: --format:', transparent: true },
  exec: { options: '-c -l -a:', transparent: true },
  command: { options: '-p', transparent: true },
  builtin: { options: '', transparent: true },
  eval: { options: '', gives: 'text', transparent: true },
  trap: { options: '', gives: 'text' },
  setpriv: {
    options: `--clear-groups --keep-groups --init-groups --no-new-privs --nnp --reset-env --groups: --inh-caps: --ambient-caps:
      --bounding-set: --rgid: --egid: --regid: --ruid: --euid: --reuid: --securebits: --pdeathsig: --selinux-label: --apparmor-profile:`,
  },
  capsh: {
    options: `--print --noamb --drop? --user? --uid? --gid? --groups? --caps? --inh? --addamb? --delamb? --keep? --secbits? --chroot? --mode?
      --iab? --supports? --has-p? --has-i? --has-a? --has-b?`,
    gives: 'arguments',
  },
  chroot: { options: '--groups: --userspec: --skip-chdir', before: 1, isShell: true },
  nsenter: { options: NAMESPACES, isShell: true },
  unshare: { options: NAMESPACES, isShell: true },
  'ip netns exec': { options: '', before: 1 },
  'ip vrf exec': { options: '', before: 1 },
  busybox: { options: '' },
  toybox: { options: '' },
  strace: { options: TRACE },
  ltrace: { options: TRACE },
  flock: {
    options: `-s --shared -x -e --exclusive -u --unlock -n --nb --nonblock -o --close -F --no-fork -w: --wait: --timeout: -E:
      --conflict-exit-code: --verbose -c: --command:`,
    command: ['-c', '--command'],
    before: 1,
  },
  script: {
    options: '-a -e -f -q -O: -I: -B: -m: -t? -c: --command: --quiet --return --flush',
    command: ['-c', '--command'],
  },
  watch: {
    options: `-b --beep -c --color -C --no-color -d? --differences? -e --errexit -g --chgexit -n: --interval: -p --precise -q: --equexit:
      -r --no-rerun -t --no-title -w --no-wrap -x --exec`,
    gives: 'text',
    transparent: true,
  },
  'systemd-run': {
    options: `--scope -u: --unit: -p: --property: --description: --slice: --slice-inherit --expand-environment: -r --remain-after-exit
      --send-sighup --service-type: --uid: --gid: --nice: --working-directory: -d --same-dir -E: --setenv: -t --pty -P --pipe -q --quiet -S
      --shell --on-active: --on-boot: --on-startup: --on-unit-active: --on-unit-inactive: --on-calendar: --on-clock-change
      --on-timezone-change --path-property: --socket-property: --timer-property: --no-block --wait -G --collect --user --system
      -H: --host: -M: --machine: --no-ask-password --ignore-failure`,
    hosts: ['-H', '--host'],
    folder: ['--working-directory'],
  },
  'docker exec': { options: CONTAINER, before: 1 },
  'docker container exec': { options: CONTAINER, before: 1 },
  'podman exec': { options: CONTAINER, before: 1 },
  'nerdctl exec': { options: CONTAINER, before: 1 },
  'crictl exec': { options: CONTAINER, before: 1 },
  'kubectl exec': { options: CONTAINER, before: 1 },
  ssh: {
    options: `-4 -6 -A -a -C -f -G -g -K -k -M -N -n -q -s -T -t -V -v -X -x -Y -y -B: -b: -c: -D: -E: -e: -F: -I: -i: -J: -L: -l: -m: -O:
      -o: -P: -p: -Q: -R: -S: -W: -w:`,
    hosts: 'first',
    writes: ['-E'],
    gives: 'text',
    isShell: true,
    transparent: true,
  },
  pdsh: {
    options: '-a -A -b -d -i -k -L -N -q -S -V -r? -w: -x: -g: -G: -X: -l: -t: -u: -f: -R: -M: -F: -j: -P: -p: -C: -o:',
    hosts: ['-w'],
    gives: 'text',
    transparent: true,
  },
  clush: {
    options: `-a --all -b --dshbak -B -d --debug -D --diff -G --groupbase -L -n --nostdin -N -q --quiet -r --regroup -S --maxrc -v --verbose
      -P --progress -w: -x: -g: --group: -X: -s: --groupsource: -l: --user: -o: --options: -O: --option: -t: --connect_timeout:
      -u: --command_timeout: -f: --fanout: -m: --mode: -R: --worker: --pick: --hostfile: --color: --axis:`,
    hosts: ['-w'],
    gives: 'text',
    transparent: true,
  },
};

/** The global options that may come between a program and its subcommand, as in `docker -H HOST exec`. */
export const OPTIONS_BEFORE: Readonly<Record<string, OptionTable>> = {
  ip: '-4 -6 -b: -batch: -br -brief -c? -color? -d -details -f: -family: -n: -netns: -o -oneline -r -resolve -s -statistics -j -json -p -pretty',
  docker:
    '-c: --context: -H: --host: --config: -D --debug -l: --log-level: --tls --tlscacert: --tlscert: --tlskey: --tlsverify',
  podman:
    '-r --remote --url: --connection: --root: --runroot: --log-level: --storage-driver: --storage-opt: --identity:',
  nerdctl: '-n: --namespace: -a: --address: -H: --host: --debug --data-root: --snapshotter:',
  crictl: '-c: --config: -D --debug -i: --image-endpoint: -r: --runtime-endpoint: -t: --timeout:',
  kubectl:
    '-n: --namespace: --context: --kubeconfig: --cluster: --user: -s: --server: --token: --as: --request-timeout: -v:',
};
