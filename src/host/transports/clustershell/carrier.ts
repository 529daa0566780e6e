import type { Clock } from '../../../core/host.ts';
import { after, NOT_NEEDED } from '../../../core/timer.ts';
import { type Child, type Environment, startChild } from '../child.ts';
import type { Driver } from '../driver.ts';
import { lineReader } from '../lines.ts';
import { Outbox } from './frames.ts';
import { relay } from './relay.ts';
import { RemoteShell } from './remote-shell.ts';

/** How often the hosts are pinged, and how many pings in a row may go unanswered. */
const PING_EVERY_MS = 5_000;
const MAX_MISSED_PINGS = 3;
/**
 * How long a request is held so that it can be batched with the requests for other hosts, which are probably identical.
 */
const BATCH_MS = 20;
/** How long `clush` may take to end by itself. */
const END_LIMIT_MS = 5_000;

export interface CarrierOptions {
  /** The path of a topology file with a single route, from this machine through the gateway to the hosts. */
  readonly topology: string;
  /** The addresses by which ssh on the gateway reaches the hosts. */
  readonly addresses: readonly string[];
  readonly user: string | undefined;
  readonly driver: Driver;
  /** The command that starts the driver on each host. */
  readonly command: string;
  readonly environment: Environment;
  readonly clock: Clock;
  /**
   * Returns true if other `clush` processes get replies through the same gateway, so that the gateway is not to blame
   * for missing replies.
   */
  readonly isGatewayAnswering: () => boolean;
  /** Called if the connection through the gateway breaks while hosts are in use. */
  readonly onBreak: (why: string) => void;
}

/**
 * One `clush` process that keeps a driver running on each of several hosts behind one gateway. ClusterShell does not
 * report a dead gateway, so the hosts are pinged.
 */
export class Carrier {
  readonly #options: CarrierOptions;
  readonly #clush: Child;
  readonly #shells: ReadonlyMap<string, RemoteShell>;
  readonly #outbox = new Outbox();
  readonly #closing = new AbortController();
  #cancelFlush = (): void => {};
  #hasAnswered = false;
  #missedPings = 0;
  #isBroken = false;
  /** The first error of `clush` itself, or of its connection to the gateway. */
  #firstError: string | undefined;

  constructor(options: CarrierOptions) {
    const { topology, addresses, user, driver, command, environment } = options;
    this.#options = options;
    const tokens = new Set<string>();
    const shellOptions = {
      send: (token: string, bytes: Buffer) => this.#send(token, bytes),
      reserve: (token: string) => !tokens.has(token) && Boolean(tokens.add(token)),
      onEnd: () => this.#closeIfUnused(),
    };
    this.#shells = new Map(addresses.map(address => [address, new RemoteShell(shellOptions)]));
    const remote = relay(driver, command);
    const args = [
      `--topology=${topology}`,
      ...(user === undefined ? [] : ['-l', user]),
      // The site's clush.conf must not change the output, or end the drivers.
      '-q',
      '--color=never',
      '-O',
      'maxrc=no',
      '-O',
      'command_timeout=0',
      // Connect to all hosts at once, and forward each reply without waiting for the others.
      '-f',
      String(addresses.length),
      '--grooming=0.01',
      '-w',
      addresses.join(','),
      remote.command,
    ];
    // clush is a Python program, and would otherwise buffer its output.
    const unbuffered = { ...environment, PYTHONUNBUFFERED: '1' };
    const onStderr = lineReader(line => this.#receiveError(line.toString()));
    this.#clush = startChild('clush', args, unbuffered, { onStderr, killDescendants: true });
    const onStdout = lineReader(line => this.#receiveOutput(line));
    this.#clush.stdout.on('data', onStdout);
    this.#clush.stdin.write(remote.input);
    void this.#clush.ended.then(() => this.#break(this.#firstError ?? 'the connection to it ended'));
    void this.#ping();
    // Close the carrier if no host claims a shell right away, which happens if they have all moved to another gateway.
    setImmediate(() => this.#closeIfUnused());
  }

  /** Claims the driver shell of a host. Returns undefined if it is already claimed or has ended. */
  take(address: string): Child | undefined {
    return this.#closing.signal.aborted ? undefined : this.#shells.get(address)?.take();
  }

  /** True if an unclaimed driver shell is available for this host. */
  offers(address: string): boolean {
    return !this.#closing.signal.aborted && this.#shells.get(address)?.isFree === true;
  }

  /** True once the connection through the gateway has broken and `onBreak` was called. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  /** True if a host has answered the last ping or the one before. */
  get isAnswering(): boolean {
    return this.#hasAnswered && this.#missedPings <= 1 && !this.#closing.signal.aborted;
  }

  /** Resolves when the process has ended. */
  get ended(): Promise<unknown> {
    return this.#clush.ended;
  }

  #send(token: string, bytes: Buffer): void {
    if (this.#outbox.hostCount === 0) this.#cancelFlush = after(BATCH_MS, () => this.#flush());
    this.#outbox.add(token, bytes);
    if (this.#outbox.hostCount >= this.#inUse().length) setImmediate(() => this.#flush());
  }

  #flush(): void {
    this.#cancelFlush();
    if (this.#outbox.hostCount > 0) this.#clush.stdin.write(this.#outbox.takeFrames());
  }

  /** Handles a line of stdout, which has the form `node001: text`. */
  #receiveOutput(line: Buffer): void {
    const colon = line.indexOf(': ');
    this.#sender(line.toString('utf8', 0, Math.max(colon, 0)))?.receiveOutput(line.subarray(colon + 2));
  }

  /** Handles a line of stderr, such as `node001: text` or `clush: node001: exited with exit code 255`. */
  #receiveError(line: string): void {
    const [, address = '', text = line] = /^(?:clush: )?([^\s:]+): (.*)$/.exec(line) ?? [];
    const shell = this.#sender(address);
    const [, status] = /(?:quorate-relay ended|^exited with exit code) (\d+)$/.exec(text) ?? [];
    if (!shell) this.#firstError ??= text.slice(0, 200);
    else if (status === undefined) shell.receiveError(text);
    else shell.end(Number(status));
  }

  /**
   * Returns the shell of the host that sent a line. It also resets the missed pings, because any such line proves that
   * the gateway works.
   */
  #sender(address: string): RemoteShell | undefined {
    const shell = this.#shells.get(address);
    if (!shell) return undefined;
    this.#hasAnswered = true;
    this.#missedPings = 0;
    return shell;
  }

  async #ping(): Promise<void> {
    const { clock, isGatewayAnswering } = this.#options;
    for (;;) {
      await clock.sleep(PING_EVERY_MS, this.#closing.signal).catch(() => {});
      if (this.#closing.signal.aborted) return;
      this.#missedPings += 1;
      if (this.#missedPings > MAX_MISSED_PINGS && !isGatewayAnswering()) this.#break('it does not answer');
      // A host may miss one more ping than the gateway, so that a gateway failure is not blamed on its hosts.
      for (const shell of this.#inUse())
        if (shell.countPing() > MAX_MISSED_PINGS + 1) shell.kill('the connection timed out');
      this.#clush.stdin.write('?\n');
    }
  }

  #inUse(): readonly RemoteShell[] {
    return [...this.#shells.values()].filter(shell => shell.isInUse);
  }

  /** Ends all shells. If some are in use, the gateway counts as the cause. */
  #break(why: string): void {
    if (this.#inUse().length > 0) {
      this.#isBroken = true;
      this.#options.onBreak(why);
    }
    this.#closing.abort(NOT_NEEDED);
    this.#clush.kill();
    for (const shell of this.#shells.values()) shell.end(undefined, `its gateway was lost: ${why}`);
  }

  #closeIfUnused(): void {
    if (this.#closing.signal.aborted || this.#inUse().length > 0) return;
    this.#closing.abort(NOT_NEEDED);
    this.#flush();
    this.#clush.stdin.end();
    void this.#clush.ended.then(after(END_LIMIT_MS, () => this.#clush.kill()));
  }
}
