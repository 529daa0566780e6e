import { Failure, Unreachable } from '../../core/failure.ts';
import type { InventoryHost } from '../../core/inventory.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Connection } from '../../core/transport.ts';
import { closeConnection, connectionFolder, type Opener, socketIn } from './abandoned.ts';
import { becomeFailure, shellAs, withPassword } from './become.ts';
import { Channel, NoDriver } from './channel.ts';
import { type Child, startChild } from './child.ts';
import type { Fleet } from './clustershell/fleet.ts';
import { driver } from './driver.ts';
import { Jobs } from './jobs.ts';
import { defaults, type OpenOptions } from './local.ts';
import { openPlain } from './plain.ts';
import { explainSshFailure } from './ssh-trouble.ts';

export interface SshOptions extends OpenOptions {
  /** Arguments that are passed to ssh before all others, such as `['-F', '/path/to/config']`. */
  readonly sshArgs?: readonly string[];
  /** Limits the number of concurrent ssh handshakes. */
  readonly withHandshakePermit?: <T>(work: () => Promise<T>) => Promise<T>;
  /** Provides the connections to hosts that are reached through gateways. */
  readonly fleet?: Fleet;
  /** Identifies this process, so that others can clean up its connections if it is killed. */
  readonly opener?: Opener;
}

/**
 * These options only prevent prompts and keep the channels clean. The user's ssh configuration, keys, agent and
 * known_hosts still apply.
 */
const FIXED = ['BatchMode=yes', 'RequestTTY=no', 'ClearAllForwardings=yes', 'ForwardX11=no', 'PermitLocalCommand=no'];
/**
 * Overrides any `RemoteCommand` in the user's ssh configuration. OpenSSH before 7.6 lacks this option and refuses to
 * start with it.
 */
const NO_REMOTE_COMMAND = 'RemoteCommand=none';
/** The default timeouts and log level for ssh. A host's own options override them. */
const DEFAULT_OPTIONS = ['ConnectTimeout=10', 'ServerAliveInterval=5', 'ServerAliveCountMax=3', 'LogLevel=ERROR'];
/** The idle time after which an ssh master exits, so that the master of a killed run does not linger. */
const IDLE_S = 60;
const SSH_FAILED = 255;

/**
 * Connects to a host with OpenSSH, using one master connection and persistent shells. If the host cannot run the
 * driver, each command is a separate `ssh host command` without a record. Throws `Unreachable`.
 */
export async function openSsh(host: InventoryHost, run: string, options: SshOptions): Promise<Connection> {
  const { clock, environment, graceMs = defaults.graceMs, reconnectMs = defaults.reconnectMs } = options;
  const master = await Master.start(host, options);
  const openOver = (start: (command: string) => Child) =>
    Channel.open(start, { run, host: host.name }, graceMs, clock, options.signal);
  const openDirect = async () => {
    if (options.signal?.aborted) throw master.unreachable('it is not waited for any longer');
    return await openOver(command =>
      withPassword(host, startChild('ssh', master.args(shellAs(host, command)), environment)),
    );
  };
  const { fleet, withHandshakePermit = work => work() } = options;
  const openThroughGateway = async (): Promise<Channel> => {
    const carried = await fleet?.open(host, driver(run, graceMs));
    // Without a gateway, connect directly but throttled, because many hosts fall back at once if all gateways are lost.
    if (!carried) return await withHandshakePermit(openDirect);
    try {
      return await openOver(() => carried.shell);
    } catch (error) {
      if (carried.carrier.isBroken) return await openThroughGateway();
      throw error;
    }
  };
  const open = async (): Promise<Channel> => {
    try {
      return await (host.via ? openThroughGateway() : openDirect());
    } catch (error) {
      if (!(error instanceof NoDriver)) throw error;
      if (master.dropRefusedOption(error.stderr)) return await open();
      const refused = becomeFailure(host, error);
      if (refused) throw refused;
      if (error.code === SSH_FAILED) throw master.unreachable(error.stderr);
      if (error.code === undefined) throw master.unreachable(`${error.message}\n${error.stderr}`);
      throw new NotDrivable(host.name, error.message);
    }
  };
  try {
    const hasNoLiveOutput = host.via !== undefined;
    const jobs = new Jobs({ host: host.name, clock, reconnectMs, open, hasNoLiveOutput, closed: () => master.stop() });
    return await jobs.connect(options);
  } catch (error) {
    if (error instanceof NotDrivable) return openPlain(host, master, options);
    await master.stop();
    throw error;
  }
}

const asOptions = (options: readonly string[]): readonly string[] => options.flatMap(option => ['-o', option]);

/**
 * Returns a host's ssh options in Ansible's order. The order matters, because ssh uses the first value given for an
 * option.
 */
export function optionsOf(host: Omit<InventoryHost, 'name' | 'address'>): readonly string[] {
  const { user, port, identityFile, checksHostKey, connectTimeoutS } = host;
  const { sshArgs = [], sshCommonArgs = [], sshExtraArgs = [] } = host;
  return [
    ...sshArgs,
    ...asOptions(checksHostKey === false ? ['StrictHostKeyChecking=no'] : []),
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...(identityFile === undefined ? [] : ['-i', identityFile]),
    ...asOptions(connectTimeoutS === undefined ? [] : [`ConnectTimeout=${connectTimeoutS}`]),
    ...sshCommonArgs,
    ...sshExtraArgs,
  ].filter(word => !/^-t+$/.test(word));
}

/** Thrown if the login works, but the host lacks the POSIX shell and coreutils that the driver needs. */
class NotDrivable extends Unreachable {}

/**
 * The ssh master connection that all channels to a host share. The first ssh process opens it and leaves it running in
 * the background.
 */
class Master {
  readonly #host: InventoryHost;
  readonly #options: SshOptions;
  readonly #directory: string;
  #fixed: readonly string[] = [...FIXED, NO_REMOTE_COMMAND];

  private constructor(host: InventoryHost, options: SshOptions, directory: string) {
    this.#host = host;
    this.#options = options;
    this.#directory = directory;
  }

  static async start(host: InventoryHost, options: SshOptions): Promise<Master> {
    if (host.address.startsWith('-') || host.user?.startsWith('-')) {
      throw new Failure('invalid-inventory', `${host.name}: an address or a user cannot begin with -`);
    }
    return new Master(host, options, await connectionFolder(host.name, options.opener));
  }

  /** Builds the ssh arguments that run a command over the shared connection. */
  args(command: string): string[] {
    const shared = ['ControlMaster=auto', `ControlPersist=${IDLE_S}`, `ControlPath=${socketIn(this.#directory)}`];
    return [
      ...(this.#options.sshArgs ?? []),
      ...asOptions([...shared, ...this.#fixed]),
      ...optionsOf(this.#host),
      ...asOptions(DEFAULT_OPTIONS),
      this.#host.address,
      command,
    ];
  }

  /** Stops passing `RemoteCommand` if ssh rejected that option, and returns true if so. */
  dropRefusedOption(stderr: string): boolean {
    if (this.#fixed === FIXED || !/Bad configuration option: remotecommand/i.test(stderr)) return false;
    this.#fixed = FIXED;
    return true;
  }

  unreachable(stderr: string): Unreachable {
    const { name, address, user, ...others } = this.#host;
    const target = `${user === undefined ? '' : `${user}@`}${address}`;
    const command = shellCommand(['ssh', ...optionsOf(others), target, 'true']);
    const { why, presence, ...advice } = explainSshFailure(stderr, { name, address, command });
    return new Unreachable(name, why, advice, presence);
  }

  /** Stops the ssh master and removes its folder. Never throws. */
  async stop(): Promise<void> {
    await closeConnection(this.#directory);
  }
}
