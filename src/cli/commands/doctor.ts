import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { Cancelled } from '../../core/failure.ts';
import type { Probe, Progress } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { anonymizer } from '../../doctor/anonymous.ts';
import type { ExaminedSite } from '../../doctor/assumption.ts';
import { objectNamesIn } from '../../doctor/object-names.ts';
import { anonymizeOutputs, CHAPTERS, type Chapter, examineSite, type Report } from '../../doctor/report.ts';
import { Transcript } from '../../doctor/transcript.ts';
import { REMOVE_BY_HAND, TRIAL_OVERLAY, Trial } from '../../doctor/trial.ts';
import { askYesNo } from '../../io/ask-yes-no.ts';
import { exit, type Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { replaceFile } from '../../io/replace-file.ts';
import { cmshRead } from '../../platforms/bcm/read-cmsh.ts';
import { readBcmSite } from '../../platforms/bcm/site.ts';
import { clustersOf } from '../../platforms/clusters.ts';
import { platformOf } from '../../platforms/registry.ts';
import { findCmsh, type LoadedInventory, loadInventory } from '../../project/inventory/hosts.ts';
import { connector } from '../../project/run/connector.ts';
import { Connections } from '../../runner/interpreter/hosts/connections.ts';
import { hostOf, probeOf } from '../../runner/interpreter/hosts/host.ts';
import { fitLines } from '../output/text/columns.ts';
import { visible } from '../output/text/format.ts';
import { ProgressLine } from '../progress-line.ts';

export interface DoctorOptions {
  readonly output?: string;
  readonly names?: true;
  readonly tryWrites?: true;
  readonly yes?: true;
}

/**
 * Implements `quorate doctor`: checks quorate's assumptions about BCM, etcd and Kubernetes from this head node. It
 * changes nothing without `--try-writes`. Returns 4 if an assumption is wrong or could not be checked.
 */
export async function doctorCommand(io: Io, options: DoctorOptions): Promise<number> {
  const cmsh = findCmsh(io);
  if (cmsh === undefined) {
    io.err.write('quorate: this is not a head node of BCM, because it has no cmsh\n');
    return exit.invalid;
  }
  // Without a list of devices, cmsh itself can still be examined.
  const loaded = await loadInventory(io, undefined);
  const inventory = loaded.value ?? onlyThisHost();
  const clusters = clustersOf(inventory);
  const transcript = new Transcript();
  const connect = connector(io, `doctor-${io.random(4)}`);
  const connections = new Connections(
    { inventory, clusters, platform: platformOf(clusters[0]) },
    'doctor',
    async (host, signal) => transcript.recording(await connect(host, signal)),
  );
  const local = [...inventory.hosts.values()].find(({ connection }) => connection === 'local')?.name ?? hostname();
  const progress = new ProgressLine(io);
  const context = {
    connections,
    task: 'doctor',
    clock: io.clock,
    check: false,
    assumed: [],
    progress: (step: Progress) => progress.show(step),
  };
  const { stop, abort } = io.catchInterrupts();
  let trial: Trial | undefined;
  try {
    progress.show({ text: 'reading the configuration of BCM' });
    const site = await readSite(probeOf(local, { ...context, signal: stop }), cmsh, loaded);
    progress.clear();
    if (options.tryWrites) {
      const overlay = await confirmedOverlay(io, site, options);
      if (overlay === undefined) return exit.refused;
      // The first interruption must not break off a commit, or the removal of the clone.
      trial = new Trial(hostOf(local, { ...context, signal: abort }), cmsh, overlay);
    }
    const chapters: readonly Chapter[] = trial ? [...CHAPTERS, ['Writes', trial.assumptions]] : CHAPTERS;
    const knowsNames = inventory.hosts.size > 1 || transcript.deviceNames.length > 0;
    const report = await examineSite(site, await heading(io, options, knowsNames), chapters);
    progress.clear();
    const isWritten = await writeReport(io, options, report, { transcript, inventory });
    return report.unexpected > 0 || !isWritten ? exit.failed : exit.done;
  } catch (error) {
    if (error instanceof Cancelled) return exit.interrupted;
    throw error;
  } finally {
    progress.clear();
    if (trial) await removeClone(io, trial);
    await connections.close();
  }
}

async function readSite(
  head: Probe,
  cmsh: string,
  { value, diagnostics, roles }: LoadedInventory,
): Promise<ExaminedSite> {
  const hosts = [...(value?.hosts.keys() ?? [head.name])];
  const causes = diagnostics.flatMap(({ message, hint }) => [message, hint ?? '']);
  const backupDir = value?.siteDefaults?.values.backup_dir;
  return {
    head,
    cmsh,
    backupDir: typeof backupDir === 'string' ? backupDir : undefined,
    nodes: hosts.filter(name => name !== head.name),
    bcm: await readBcmSite(head, cmsh, hosts, roles),
    whyNoInventory: value ? undefined : causes.join('\n'),
    ask: commands => head.read(cmshRead(cmsh, commands)),
  };
}

/** Returns the overlay to clone if the user agrees to the trial. Otherwise it says why nothing is tried. */
async function confirmedOverlay(
  io: Io,
  { bcm, head }: ExaminedSite,
  { yes }: DoctorOptions,
): Promise<string | undefined> {
  const refuse = (why: string): undefined => void io.err.write(`quorate: nothing was tried: ${why}\n`);
  const source = [...bcm.roles.values()].find(role => role?.from === 'overlay' && !role.isForLearners);
  if (!source) return refuse('no overlay gives a node the role Etcd::Host. To see more, leave out --try-writes');
  const question = `Commit an empty, disabled clone of ${source.name} as ${TRIAL_OVERLAY}, read it back, and remove it?`;
  const answer = yes ?? (await askYesNo(io, visible(question), head.signal));
  if (answer === undefined) return refuse('there is no terminal to confirm the trial. To confirm it in advance: --yes');
  return answer ? source.name : refuse('the trial was not confirmed');
}

async function removeClone(io: Io, trial: Trial): Promise<void> {
  const isLeft = await trial.remove().then(
    ({ asExpected }) => asExpected === false,
    () => true,
  );
  if (isLeft)
    io.err.write(
      `quorate: the overlay ${TRIAL_OVERLAY} may be left. It does no harm; to remove it: ${REMOVE_BY_HAND}\n`,
    );
}

/** Prints the report, and returns false if its file cannot be written. A terminal gets its brief form, with the real names. */
async function writeReport(
  io: Io,
  { output, names }: DoctorOptions,
  { text, brief }: Report,
  { transcript, inventory }: { readonly transcript: Transcript; readonly inventory: Inventory },
): Promise<boolean> {
  const disguise = names
    ? (same: string) => same
    : anonymizer(
        [...inventory.hosts.keys(), ...transcript.deviceNames, hostname()],
        objectNamesIn(transcript.exchanges),
      );
  const summary = visible(anonymizeOutputs(text, disguise));
  const whole = summary + visible(transcript.format(disguise));
  const more =
    output === undefined ? '\nFor the whole report, without the names: quorate doctor --output doctor.txt\n' : '';
  if (io.out.isTTY) io.out.write(fitLines(visible(brief) + more, io.out.columns || 80));
  else io.out.write(output === undefined ? whole : summary);
  const problem = output === undefined ? undefined : await replaceFile(io, output, whole);
  if (problem !== undefined) io.err.write(`quorate: ${output} can't be written: ${problem}\n`);
  return problem === undefined;
}

async function heading(io: Io, { names }: DoctorOptions, knowsNames: boolean): Promise<readonly string[]> {
  const system = await readFile('/etc/os-release', 'utf8').catch(() => '');
  const date = new Date(io.clock.now()).toISOString().slice(0, 10);
  const replaced = knowsNames
    ? 'The names and addresses of the site are replaced.'
    : 'Addresses are replaced, but the names of the nodes could not be read, and so are not.';
  return [
    `quorate doctor, ${date}: quorate ${await packageVersion(io)} on ${/^PRETTY_NAME="?([^"\n]*)/m.exec(system)?.[1] ?? 'Linux'}`,
    names ? 'Names and addresses are those of the site.' : `${replaced} Read it before you share it.`,
    "✔ as quorate assumes · ✖ not so · ? can't be told here. The letters are explained in docs/reference/open-questions.md.",
  ];
}

function onlyThisHost(): Inventory {
  const name = hostname();
  const host = { name, connection: 'local', address: '127.0.0.1', vars: {} } as const;
  return { origin: name, hosts: new Map([[name, host]]), groups: new Map([['all', [name]]]) };
}
