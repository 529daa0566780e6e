import { Argument, Command, CommanderError, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { loginOptions, playbookOptions, resumeOptions, runOptions, undoOptions } from '../core/run-options.ts';
import { exit, type Io } from '../io/io.ts';
import { packageVersion } from '../io/package.ts';
import { groupCommands, helpLayout } from './help/command-groups.ts';
import { missingPlaybookHelp, shippedPlaybooksHelp } from './help/playbooks-help.ts';
import { positiveInteger, withOptions } from './run-options.ts';
import { runWithStateCheck } from './state-commands.ts';

const { inventory, modules } = playbookOptions;
const RUN = 'the name of a run, the end of its name, or `last`';
const PLAYBOOK = 'a file, or the name of a playbook that comes with quorate';
const shells = ['bash', 'zsh', 'fish'] as const;

/** Parses a whole number that may be 0, as in `--keep 0`. */
function nonNegativeInteger(text: string): number {
  return text === '0' ? 0 : positiveInteger(text);
}

/** Parses a date, and returns its beginning in ms. */
function startOfDay(text: string): number {
  const startMs = Date.parse(`${text}T00:00:00Z`);
  // `Date` takes 30 February for 2 March.
  if (new Date(startMs).toJSON()?.startsWith(`${text}T`)) return startMs;
  throw new InvalidArgumentError('It must be a date such as 2027-01-31.');
}

const lintFormats = ['human', 'line', 'json', 'sarif', 'junit', 'github', 'gitlab'] as const;

/**
 * Parses `argv` (without node and script), runs the command and returns its exit code. The code of a command is loaded
 * only when that command runs, so that `quorate --version` starts as fast as an empty program.
 */
export async function program(argv: readonly string[], io: Io): Promise<number> {
  if (argv[0] === '--version' || argv[0] === '-V') {
    io.out.write(`quorate ${await packageVersion(io)}\n`);
    return exit.done;
  }
  const [command = '', playbook = '-'] = argv;
  const wantsHelp = argv.includes('--help') || argv.includes('-h');
  if (wantsHelp && ['run', 'plan'].includes(command) && !playbook.startsWith('-')) {
    const { showPlaybookHelp } = await import('./commands/doc.ts');
    if (await showPlaybookHelp(io, command, playbook)) return exit.done;
  }
  const run = (guarded: Io): Promise<number> => createProgram(argv, guarded).run();
  return await (wantsHelp ? run(io) : runWithStateCheck(argv, io, run));
}

/** Defines all commands and their options, together with a function that runs the command in `argv`. */
export function createProgram(argv: readonly string[], io: Io) {
  let code: number = exit.done;
  let complaint = '';
  const top = new Command('quorate')
    .description(
      'Run playbooks that change an etcd cluster, and check each change against its quorum. etcd may run under Bright Cluster Manager (bcm), systemd, kubeadm or something else (external), or on this machine (local).',
    )
    .helpCommand('help [command]', 'show help for a command')
    .showHelpAfterError('(quorate --help lists the commands and their options)')
    .configureHelp(helpLayout)
    .enablePositionalOptions()
    .configureOutput({
      writeOut: text => io.out.write(text),
      writeErr: text => {
        complaint += text;
      },
    })
    .exitOverride();
  top
    .option('-V, --version', 'print the version')
    .addHelpText(
      'after',
      '\nExit codes: 0 success · 1 internal error · 2 usage error · 3 invalid playbook or inventory · 4 a task failed ·' +
        '\n5 a host was unreachable · 6 refused or not confirmed · 7 another run holds the lock · 130 interrupted',
    );

  /** Returns an action that loads the function of a command, and passes it the arguments and the options. */
  function onDemand<Args extends unknown[]>(load: () => Promise<(io: Io, ...args: Args) => number | Promise<number>>) {
    return async (...args: Args): Promise<void> => {
      code = await (await load())(io, ...args);
    };
  }

  async function adviceOnInputs(): Promise<string | undefined> {
    const { misplacedInputs } = await import('./misplaced-inputs.ts');
    return await misplacedInputs(io, top, argv);
  }

  async function adviceOnPlaybook(): Promise<string> {
    const { shippedNames } = await import('../io/playbook-paths.ts');
    const name = (await shippedNames(io)).find(one => one === argv[0]);
    return name === undefined ? '' : `  → ${name} is a playbook: quorate run ${name}\n`;
  }

  top
    .command('demo')
    .description(
      'turn one etcd member into three while a client writes: on the practice cluster, or without root on this machine',
    )
    .addOption(
      new Option('--platform <platform>', 'default: bcm where the practice cluster can run, else local').choices([
        'bcm',
        'systemd',
        'local',
      ] as const),
    )
    .option('--no-run', 'only start the first member')
    .option('--install', 'install the Debian packages that the practice cluster lacks')
    .option('--down', 'remove the cluster of the last demo')
    .argument('[lab-options...]', 'further options of `lab up`')
    .allowUnknownOption()
    .action(onDemand(async () => (await import('./commands/demo.ts')).demoCommand));

  withOptions(top.command('run'), runOptions)
    .description('run a playbook; without one, list the playbooks that come with quorate')
    .argument('<playbook>', PLAYBOOK)
    .argument('[more...]', 'further playbooks, which run afterwards')
    .addHelpText('after', () => `\n${shippedPlaybooksHelp()}`)
    .action(async (playbook, more, given) => {
      const advice = more.length > 0 ? await adviceOnInputs() : undefined;
      if (advice !== undefined) {
        io.err.write(advice);
        code = exit.usage;
        return;
      }
      const options = more.length === 0 ? given : { ...given, thenRun: [...more, ...(given.thenRun ?? [])] };
      if (options.listHosts || options.listTasks || options.listTags || options.syntaxCheck) {
        const { listCommand } = await import('./commands/list.ts');
        code = await listCommand(io, playbook, options);
        return;
      }
      const { runCommand } = await import('./commands/run.ts');
      code = await runCommand(io, playbook, options);
    });

  withOptions(top.command('resume'), resumeOptions)
    .description('continue an interrupted or failed run; without RUN, offer the latest unfinished one')
    .argument('[run]', RUN)
    .action(onDemand(async () => (await import('./commands/resume.ts')).resumeCommand));

  withOptions(top.command('undo'), undoOptions)
    .description('take back the changes of a run that was killed or interrupted')
    .argument('<run>', RUN)
    .action(onDemand(async () => (await import('./commands/undo.ts')).undoCommand));

  const runs = top
    .command('runs')
    .description('list past runs; `runs show RUN` shows one in detail, `runs prune` deletes old ones');
  runs
    .command('list', { isDefault: true })
    .description('list past runs, newest first; a terminal gets as many as fit on it')
    .option('--playbook <name>', 'only the runs of this playbook')
    .option('--node <name>', 'only the runs that name this node, or have changed it')
    .option('--note <text>', 'only the runs whose note has this text')
    .option('--since <date>', 'only the runs that began on this day or later, in UTC', startOfDay)
    .option('--until <date>', 'only the runs that began on this day or earlier, in UTC', startOfDay)
    .option('--all', 'list all runs, even if they do not fit on the terminal')
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/runs.ts')).listRuns));
  runs
    .command('show')
    .description('show a run task by task: who ran it, when, how long each task took, what it changed')
    .argument('<run>', RUN)
    .option('-v, --verbose', 'list the skipped tasks too, and the output that an unfinished run keeps')
    .option('-f, --follow', 'show its progress until it ends, and exit as it does')
    .option('--json', 'print JSON; with --follow, one event per line')
    .action(async (name, options) => {
      if (options.follow) {
        const { followRun } = await import('./follow-run.ts');
        code = await followRun(io, name, options);
        return;
      }
      const { showRun } = await import('./commands/runs.ts');
      code = await showRun(io, name, options);
    });
  runs
    .command('prune')
    .description('delete old runs; keeps unfinished ones unless --unfinished is given')
    .option('--keep <n>', 'number of latest runs to keep', nonNegativeInteger)
    .option('--older-than <days>', 'delete only runs that ended more than this many days ago', nonNegativeInteger)
    .option('--unfinished', 'also delete runs that failed or were interrupted')
    .option('-y, --yes', 'skip the confirmation prompt at a terminal')
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/runs.ts')).pruneRuns));

  top
    .command('report')
    .description('write the report of a run for a change ticket: who, when, why, the members, and each change')
    .argument('<run>', RUN)
    .option('-o, --output <file>', 'write the report to this file instead of printing it')
    .addOption(
      new Option(
        '--format <format>',
        'one self-contained page, or the short form (default: html for a file, unless its name ends in .md)',
      ).choices(['html', 'markdown'] as const),
    )
    .action(onDemand(async () => (await import('./commands/report.ts')).reportCommand));

  const planVerbose = { ...runOptions.verbose, help: 'show every task of shipped playbooks, with its details' };
  withOptions(top.command('plan'), { ...playbookOptions, verbose: planVerbose, diff: runOptions.diff })
    .description('show what a run would do: each task, and the membership after each change; changes nothing')
    .argument('<playbook>', PLAYBOOK)
    .option('--commands', 'print the equivalent shell commands, host by host')
    .addOption(
      new Option('--simulate', 'simulate that the run is killed at every point and resumed; changes nothing').conflicts(
        'commands',
      ),
    )
    .addOption(
      new Option('--kills <n>', 'simulate this many random kills as well')
        .argParser(positiveInteger)
        .implies({ simulate: true }),
    )
    .option('--seed <n>', 'seed of the random kills, to repeat them', nonNegativeInteger)
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/plan.ts')).planCommand));

  withOptions(top.command('lint'), {
    inventory: { ...inventory, help: 'check hosts and their variables against this inventory' },
    modules: { ...modules, help: 'load custom modules from this folder, which runs their code' },
  })
    .description('check playbooks without contacting any host')
    .argument('[path...]', 'files, folders or globs to check, or - for stdin (default: this folder)')
    .option('--config <file>', 'configuration file (default: quorate.yml in this folder or the nearest one above)')
    .addOption(
      new Option('--format <format>', 'output format of the findings').choices(lintFormats).default('human' as const),
    )
    .option('--output <file>', 'write the findings to a file in that format, and print them for humans')
    .option('--no-suppressed', 'leave ignored findings and those in the baseline out of the report')
    .option('--max-warnings <n>', 'exit with 3 if there are more warnings than this', nonNegativeInteger)
    .option('--strict', 'make errors of what is unsupported, not checked or unproven (default with `params`)')
    .option('--no-strict', 'keep these as warnings, also in playbooks with `params`')
    .option('--baseline <file>', 'ignore the known findings that this file lists')
    .option('--write-baseline', 'record the current findings as the baseline')
    .addOption(new Option('--fix', 'fix simple problems automatically').conflicts('writeBaseline'))
    .addOption(new Option('--diff', 'show the fixes as a patch without applying them').implies({ fix: true }))
    .option('--stdin-filename <name>', 'file name to use for the text from stdin', 'stdin.yml')
    .action(onDemand(async () => (await import('./commands/lint.ts')).lintCommand));

  withOptions(top.command('doc'), { modules })
    .description('show the reference of playbooks, modules, keywords, risks and more; begin with `doc article`')
    .argument('[kind]', 'kind of entry, if the name has several: `doc test lower`; `doc filters` lists all filters')
    .argument('[name]', 'name of the entry, or the path of a playbook')
    .option('--snippet', 'print a task to paste (for a module) or a command line (for a playbook)')
    .addOption(
      new Option('--format <format>', 'output format')
        .choices(['terminal', 'markdown'] as const)
        .default('terminal' as const),
    )
    .action(onDemand(async () => (await import('./commands/doc.ts')).docCommand));

  const make = top.command('new').description('create a playbook, a role or a custom module from a template');
  make
    .command('playbook')
    .description('create a small playbook for etcd, and its test')
    .argument('<name>')
    .option('--folder <folder>', 'folder for the new files', '.')
    .action(onDemand(async () => (await import('./commands/new-playbook.ts')).newPlaybook));
  make
    .command('role')
    .description('create a role with tasks, handlers, defaults and argument specs')
    .argument('<name>')
    .option('--folder <folder>', 'folder for the new files', 'roles')
    .action(onDemand(async () => (await import('./commands/new-role.ts')).newRole));
  make
    .command('module')
    .description('create a working module with test cases')
    .argument('<name>')
    .option('--folder <folder>', 'folder for the new files', 'modules')
    .action(onDemand(async () => (await import('./commands/new-module.ts')).newModule));

  withOptions(top.command('test'), { modules, vaultPasswordFile: playbookOptions.vaultPasswordFile })
    .description('run the tests of playbooks on an in-memory cluster, and those of custom modules')
    .argument('[path...]', 'test files, or folders with tests (default: this folder)')
    .addHelpText('after', '\nThe format of tests: quorate doc test-file')
    .option('--name <name>', 'run only the test with this name')
    .option('--trial <trial>', 'run only these trials: systemd, systemd/3, or systemd/3/kill-4 as a failure prints it')
    .option('--strict', 'fail for doubtful assumptions, such as lines that are not modelled, unless accepted')
    .option('--lab', 'run each test on a practice cluster, with the real programs; needs root')
    .addOption(
      new Option('--format <format>', 'format of the results')
        .choices(['human', 'junit'] as const)
        .default('human' as const),
    )
    .option('--output <file>', 'with --format junit: write the results to this file, and show them as text too')
    .action(onDemand(async () => (await import('./commands/test.ts')).testCommand));

  withOptions(top.command('schema'), { modules })
    .description('print a JSON Schema that includes your custom modules')
    .argument('[name]', 'name of the schema; --list shows all names', 'playbook')
    .option('--list', 'list the available schemas')
    .option('--editor', 'add the keywords that editors read, such as markdownDescription')
    .action(onDemand(async () => (await import('./commands/schema.ts')).schemaCommand));

  withOptions(top.command('status'), { inventory, ...loginOptions })
    .description('show the cluster: its members, what is wrong and why, and the next command to type')
    .option('--etcd-cluster <name>', 'name of the etcd cluster, if the site has several')
    .option('-w, --watch', 'refresh every two seconds until Ctrl-C')
    .option('-v, --details', 'show each check, all evidence and notes, and known bugs of the running versions')
    .option('--json', 'print JSON; with --watch, one line per refresh')
    .addOption(
      new Option('--format <format>', 'print the report for people, as JSON, or for a monitoring system')
        .choices(['text', 'json', 'prometheus', 'nagios'] as const)
        .conflicts('json'),
    )
    .option(
      '-t, --time-limit <seconds>',
      'with --format nagios: answer UNKNOWN after this time (default: 50)',
      positiveInteger,
    )
    .addOption(snapshotsIn())
    .addOption(
      new Option(
        '--accept [host]',
        'accept the running cluster as the right one; if there are several, the one on this host',
      ).conflicts('watch'),
    )
    .addOption(new Option('--record <file>', 'write the report and all its evidence to this file').conflicts('watch'))
    .option('--anonymize', 'with --record: replace the names and addresses in that file')
    .addOption(
      new Option('--from <file>', 'diagnose this recording instead of the cluster').conflicts([
        ...['watch', 'accept', 'timeLimit', 'snapshotsIn', 'etcdCluster'],
      ]),
    )
    .action(onDemand(async () => (await import('./commands/status.ts')).statusCommand));

  withOptions(top.command('snapshots'), { inventory, ...loginOptions })
    .description('list snapshots, the newest first: cluster, revision, age, size, place and last check')
    .option('--etcd-cluster <name>', 'list only those of this etcd cluster')
    .option('--directory <folder>', 'look only there (default: where playbooks and the schedule have put them)')
    .addOption(snapshotsIn())
    .option('--verify', 'read each file, and compare it with its checksum')
    .addOption(
      new Option(
        '--remote <remote>',
        'list only the off-site copies in this remote of rclone; needs no cluster',
      ).conflicts(['directory', 'snapshotsIn', 'verify']),
    )
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/snapshots.ts')).snapshotsCommand));

  withOptions(top.command('inspect'), { inventory, ...loginOptions })
    .description('show what fills a snapshot or the live cluster, or how two of them differ; never shows values')
    .argument(
      '[snapshot]',
      'a file here or on a host, an off-site copy, or `live`, which takes a snapshot for the purpose',
      'live',
    )
    .argument('[later]', 'another one: list the keys that are gone, new or changed in it')
    .option('--etcd-cluster <name>', 'the etcd cluster, where a site has several')
    .option('--prefix <prefix>', 'list only the keys that begin with this', '')
    .option('--top <count>', 'the length of each list', positiveInteger, 10)
    .option('--offsite-key <file>', 'the private key of age that decrypts off-site copies')
    .option('--scratch-dir <folder>', 'where a snapshot is kept while it is read', '/var/tmp')
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/inspect.ts')).inspectCommand));

  withOptions(top.command('inventory'), { inventory })
    .description('show the hosts and groups that a run would use')
    .option('--json', 'print JSON')
    .action(onDemand(async () => (await import('./commands/inventory.ts')).inventoryCommand));

  top
    .command('lab')
    .description('manage the practice cluster: up, down, status, shell, exec, fault, checkpoint, restore, writer')
    .argument('[words...]')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .action(onDemand(async () => (await import('./commands/lab.ts')).labCommand));

  top
    .command('completion')
    .description('print a completion script for your shell: source <(quorate completion bash)')
    .addArgument(new Argument('<shell>').choices(shells))
    .action(onDemand(async () => (await import('./commands/completion.ts')).completionCommand));

  top
    .command('doctor')
    .description('check on a head node whether BCM, etcd and Kubernetes are as quorate assumes')
    .option('--output <file>', 'also write the report to a file, with the whole answers of cmsh')
    .option('--names', 'keep the names and addresses of hosts')
    .option(
      '--try-writes',
      'also commit, read back and remove an empty clone of the overlay; otherwise nothing is changed',
    )
    .option('--yes', 'skip the confirmation prompt of --try-writes')
    .action(onDemand(async () => (await import('./commands/doctor.ts')).doctorCommand));

  top
    .command('self-check')
    .description('check this installation: its files, its Node.js, ssh, and where runs are recorded')
    .action(onDemand(async () => (await import('./commands/self-check.ts')).selfCheckCommand));

  top
    .command('man', { hidden: true })
    .description('print the manual page')
    .action(async () => {
      const { manCommand } = await import('./commands/man.ts');
      code = await manCommand(io, top);
    });

  top
    .command('complete', { hidden: true })
    .argument('[words...]')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .action(async words => {
      const { completeCommand } = await import('./commands/complete.ts');
      code = await completeCommand(io, top, words);
    });

  groupCommands(top);

  async function run(): Promise<number> {
    try {
      await top.parseAsync(argv, { from: 'user' });
    } catch (error) {
      if (!(error instanceof CommanderError)) throw error;
      if (error.exitCode === 0) return exit.done;
      const [command = ''] = argv;
      if (error.code === 'commander.missingArgument' && ['run', 'plan'].includes(command))
        complaint = missingPlaybookHelp(command);
      io.err.write((await adviceOnInputs()) ?? complaint);
      if (error.code === 'commander.unknownCommand') io.err.write(await adviceOnPlaybook());
      if (command !== 'status' || !/--format[ =]nagios\b/.test(argv.join(' '))) return exit.usage;
      // Nagios would interpret the exit code of a usage error as CRITICAL.
      const { nagiosResult } = await import('./status/monitoring.ts');
      const unknown = nagiosResult('UNKNOWN', error.message.replace(/^error: |\n.*/gs, ''));
      io.out.write(unknown.line);
      return unknown.code;
    }
    return code;
  }
  return { top, run };
}

function snapshotsIn(): Option {
  const help = 'also look for snapshots in this folder; can be repeated';
  return new Option('--snapshots-in <folder>', help).argParser((folder, earlier: string[] = []) => [
    ...earlier,
    folder,
  ]);
}
