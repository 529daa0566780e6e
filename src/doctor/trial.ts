// Tries the commands with which quorate changes overlays, on a clone that applies to no node.

import type { Host } from '../core/host.ts';
import { INPUT_FILE } from '../core/host.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { CmshReading, change } from '../platforms/bcm/client/cmsh.ts';
import { cleanLines } from '../platforms/bcm/output.ts';
import { type Overlay, summarizeOverlay } from '../platforms/bcm/overlay.ts';
import { changeCommands } from '../platforms/bcm/overlay-change.ts';
import { readOverlay } from '../platforms/bcm/read-overlay.ts';
import { overlayPath, parseTogether, readTogether } from '../platforms/bcm/reading.ts';
import { invocation, scriptText } from '../platforms/bcm/script.ts';
import { readDevices, readEffectiveRoles } from '../platforms/bcm/session.ts';
import { readInteger, readYesNo } from '../platforms/bcm/values.ts';
import { type Assumption, type AssumptionResult, formatCmshOutput } from './assumption.ts';

export const TRIAL_OVERLAY = 'quorate-doctor-trial';

const ROLE = 'Etcd::Host';
/** This priority disables an overlay, which protects the members even if the clone kept a node. */
const DISABLED = -1;
/** With this option, a clone that is left behind is never taken for the overlay of the voters. */
const OPTION = '--initial-cluster-state=existing';

export const REMOVE_BY_HAND = `cmsh -c "configurationoverlay; remove ${TRIAL_OVERLAY}; commit"`;

/** The steps of the trial, in the order in which they must be checked. A step is left out if an earlier one failed. */
export class Trial {
  readonly #head: Host;
  readonly #cmsh: string;
  readonly #source: string;
  /** The clone as it should be, and the commands that create it. They are set once it is safe to commit them. */
  #prepared: { readonly clone: Overlay; readonly commands: readonly string[] } | undefined;
  #mayExist = false;

  /** `source` is the overlay of the members. */
  constructor(head: Host, cmsh: string, source: string) {
    this.#head = head;
    this.#cmsh = cmsh;
    this.#source = source;
  }

  get assumptions(): readonly Assumption[] {
    return [
      {
        text: 'A clone of the overlay loses its nodes, categories and head nodes before it is committed',
        source: 'S',
        neededTo: 'change members',
        check: () => this.#prepare(),
      },
      {
        text: 'A new cmsh process reads back the committed clone, with its new option',
        source: 'S',
        neededTo: 'change members',
        check: () => this.#commit(),
      },
      { text: 'The clone gives no node a role', source: 'D', check: () => this.#checkRoles() },
      { text: 'cmsh removes the clone', source: 'C', check: () => this.remove() },
    ];
  }

  /** Removes the clone if it may have been committed. This must also be called after an interruption. */
  async remove(): Promise<AssumptionResult> {
    if (!this.#mayExist) return { said: 'no clone was committed' };
    const before = await this.#read(TRIAL_OVERLAY);
    if (before)
      await change(
        this.#head,
        this.#cmsh,
        changeCommands([{ name: TRIAL_OVERLAY, before, after: undefined }], new Map()),
      );
    this.#mayExist = false;
    if (await this.#read(TRIAL_OVERLAY))
      return {
        asExpected: false,
        said: `it is still there, and does no harm. Remove it in an interactive cmsh: configurationoverlay; remove ${TRIAL_OVERLAY}; commit`,
      };
    return before ? { asExpected: true, said: 'it is gone' } : { said: 'the commit has made no clone' };
  }

  /** Runs the commands without their commit, and reads the clone in the same process. */
  async #prepare(): Promise<AssumptionResult> {
    const leftover = await this.#removeLeftover();
    if (leftover) return leftover;
    const source = await this.#read(this.#source);
    if (!source) return { asExpected: false, said: `BCM has no overlay ${this.#source}` };
    const roles = source.roles.map(role => ({ ...role, options: [...new Set([...role.options, OPTION])] }));
    const clone = { name: TRIAL_OVERLAY, priority: DISABLED, allHeadNodes: false, nodes: [], categories: [], roles };
    const step = { name: TRIAL_OVERLAY, before: undefined, after: clone, clonedFrom: source.name };
    const commands = changeCommands([step], new Map([[source.name, source]]));
    const path = overlayPath(TRIAL_OVERLAY);
    const properties = ['priority', 'allheadnodes', 'nodes', 'categories'];
    const input = scriptText([...commands.filter(line => line !== 'commit'), ...readTogether(path, properties)]);
    const out = await this.#head.run(invocation(INPUT_FILE, this.#cmsh), { input, timeoutMs: LIMITS.commit.ms });
    const lines = cleanLines(out.stdout);
    const values = parseTogether(path, properties, lines.slice(lines.indexOf(TRIAL_OVERLAY)).join('\n'));
    const [priority = [], allHeadNodes = [], ...lists] = properties.map(property => values?.get(property));
    const isHarmless =
      readInteger(priority) === DISABLED && readYesNo(allHeadNodes) === false && lists.flat().length === 0;
    if (isHarmless) this.#prepared = { clone, commands };
    return {
      asExpected: isHarmless,
      said: isHarmless ? 'it is empty and disabled' : `nothing was committed\n${formatCmshOutput(out)}`,
    };
  }

  /** Removes the clone of a trial that was killed. Returns an answer if the name stays taken. */
  async #removeLeftover(): Promise<AssumptionResult | undefined> {
    const found = await this.#read(TRIAL_OVERLAY);
    if (!found) return undefined;
    if (found.priority !== DISABLED || found.allHeadNodes || found.nodes.length + found.categories.length > 0)
      return {
        asExpected: false,
        said: `an overlay ${TRIAL_OVERLAY} is in use, so nothing was tried: ${summarizeOverlay(found)}`,
      };
    this.#mayExist = true;
    const removal = await this.remove();
    return removal.asExpected ? undefined : { ...removal, said: `the clone of an earlier trial: ${removal.said}` };
  }

  async #commit(): Promise<AssumptionResult> {
    if (!this.#prepared) return { said: 'not tried' };
    this.#mayExist = true;
    await change(this.#head, this.#cmsh, this.#prepared.commands);
    const found = await this.#read(TRIAL_OVERLAY);
    const said = found ? summarizeOverlay(found) : 'there is no clone';
    return { asExpected: said === summarizeOverlay(this.#prepared.clone), said };
  }

  async #checkRoles(): Promise<AssumptionResult> {
    if (!this.#prepared) return { said: 'not tried' };
    const names = (await readDevices(new CmshReading(this.#head, this.#cmsh))).map(({ name }) => name);
    const roles = await readEffectiveRoles(new CmshReading(this.#head, this.#cmsh), names);
    const affected = names.filter(name => roles.get(name)?.some(({ source }) => source === TRIAL_OVERLAY));
    return { asExpected: affected.length === 0, said: affected.join(', ') || 'none has one from it' };
  }

  #read(name: string): Promise<Overlay | undefined> {
    return readOverlay(new CmshReading(this.#head, this.#cmsh), name, [ROLE], ROLE);
  }
}
