import { withoutUndefined } from '../../core/without-undefined.ts';

/** A TCP socket that listens. */
export interface Listener {
  readonly port: number;
  /** The socket's address, in brackets if it uses IPv6. Absent if it listens on all addresses. */
  readonly address?: string;
  /** True if connections pile up because its process does not accept them. The kernel drops those that exceed the queue. */
  readonly isBacklogged?: true;
}

/** A process that accepts its connections never has this many waiting. The usual limits are 128 and 4096. */
const LONG_QUEUE = 16;

/** Parses lines with a local address in the format of /proc/net/tcp, and the length of its queue. */
export function parseListeners(text: string): readonly Listener[] {
  return text
    .split('\n')
    .filter(Boolean)
    .map(line => {
      const [socket = '', queue = '0'] = line.split(' ');
      const isBacklogged = Number.parseInt(queue, 16) >= LONG_QUEUE ? (true as const) : undefined;
      const port = Number.parseInt(socket.slice(-4), 16);
      return { port, ...withoutUndefined({ address: addressOf(socket.slice(0, -5)), isBacklogged }) };
    });
}

/** The kernel prints an address as words of four bytes, each with its lowest byte first. */
function addressOf(hexadecimal: string): string | undefined {
  const bytes = Buffer.from(hexadecimal, 'hex');
  if (![4, 16].includes(bytes.length) || !bytes.some(Boolean)) return undefined;
  const digits = bytes.swap32().toString('hex');
  if (/^(0{20}ffff)?.{8}$/.test(digits)) return bytes.subarray(-4).join('.');
  return specificAddress(digits.replace(/(.{4})(?!$)/g, '$1:'));
}

/** Returns an address as a URL has it, or undefined for a name or an address that stands for all. */
function specificAddress(host: string): string | undefined {
  if (!host.includes(':')) return /^[1-9][\d.]+$/.test(host) ? host : undefined;
  const address = URL.parse(`http://[${host.replace(/^\[|\]$/g, '')}]`)?.hostname;
  return address === '[::]' ? undefined : address;
}

/** True if a socket listens on the given port and address. Unless `host` is a specific address, any on the port matches. */
export function listensAt(listeners: readonly Listener[], port: number, host = ''): boolean {
  const address = specificAddress(host);
  return listeners.some(one => one.port === port && (address === undefined || (one.address ?? address) === address));
}

/** Returns the process that listens on a port, or that has a connection from it. */
export function holderOf(
  port: string | undefined,
  { portUsers }: { readonly portUsers?: ReadonlyMap<string, string> },
): { readonly program: string; readonly pid: string } | undefined {
  const [, users = ''] = [...(portUsers ?? [])].find(([address]) => address.endsWith(`:${port}`)) ?? [];
  const [, program, pid] = /"([^"]{1,20})",pid=(\d+)/.exec(users) ?? [];
  return program && pid ? { program, pid } : undefined;
}
