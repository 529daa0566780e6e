import type { Facts } from './facts-schema.ts';
import { linesOf, pairOf, type Sections, settings } from './sections.ts';

export function processorFacts(section: Sections): Facts {
  const cpus = section('cpuinfo')
    .split(/\n\n/)
    .map(block => new Map(linesOf(block).map(line => pairOf(line, ':'))))
    .filter(cpu => cpu.has('processor'));
  const sockets = new Set(cpus.map(cpu => cpu.get('physical id') ?? '0')).size || 1;
  const cores = Number(cpus[0]?.get('cpu cores') ?? cpus.length);
  const siblings = Number(cpus[0]?.get('siblings') ?? cores);
  const threads = cores === 0 ? 1 : Math.max(1, Math.floor(siblings / cores));
  return {
    processor: cpus.flatMap(cpu => ['processor', 'vendor_id', 'model name'].flatMap(field => cpu.get(field) ?? [])),
    processor_count: sockets,
    processor_cores: cores,
    processor_threads_per_core: threads,
    processor_vcpus: sockets * cores * threads,
    processor_nproc: Number(section('nproc')),
  };
}

export function memoryFacts(section: Sections): Facts {
  const kilobytes = new Map(
    linesOf(section('meminfo')).map(line => {
      const [name = '', size = '0'] = line.split(/:\s+/);
      return [name, Number.parseInt(size, 10)] as const;
    }),
  );
  const mb = (name: string): number => Math.floor((kilobytes.get(name) ?? 0) / 1024);
  const [one = 0, five = 0, fifteen = 0] = section('loadavg').split(' ').map(Number);
  const [total, free] = [mb('MemTotal'), mb('MemFree')];
  const cached = mb('Cached') + mb('Buffers');
  return {
    memtotal_mb: total,
    memfree_mb: free,
    swaptotal_mb: mb('SwapTotal'),
    swapfree_mb: mb('SwapFree'),
    memory_mb: {
      real: { total, free, used: total - free },
      nocache: { free: free + cached, used: total - free - cached },
      swap: {
        total: mb('SwapTotal'),
        free: mb('SwapFree'),
        used: mb('SwapTotal') - mb('SwapFree'),
        cached: mb('SwapCached'),
      },
    },
    loadavg: { '1m': one, '5m': five, '15m': fifteen },
  };
}

export function hardwareFacts(section: Sections): Facts {
  // As in Ansible, values that the hardware does not report are `NA`.
  const missing = Object.fromEntries(
    [
      'bios_date',
      'bios_vendor',
      'bios_version',
      'board_name',
      'board_vendor',
      'product_name',
      'product_serial',
      'product_uuid',
      'product_version',
    ].map(name => [name, 'NA']),
  );
  const { sys_vendor = 'NA', ...dmi } = settings(section('dmi'));
  const keys = linesOf(section('keys')).flatMap((line): [string, string][] => {
    const [type = '', key = ''] = line.split(' ');
    const short = type.replace(/^ssh-/, '').replace(/^ecdsa-.*/, 'ecdsa');
    return key === '' ? [] : [[`ssh_host_key_${short}_public`, key]];
  });
  return { ...missing, ...dmi, system_vendor: sys_vendor, ...Object.fromEntries(keys) };
}

/** Like Ansible, lists only device-backed and network file systems, and only the last one at each mount point. */
export function mountsOf(section: Sections): NonNullable<Facts['mounts']> {
  const sizes = new Map(linesOf(section('sizes')).map(sizeOf));
  const uuids = new Map(linesOf(section('uuids')).map(line => pairOf(line, ' ')));
  const binds = new Set(linesOf(section('binds')).map(line => unescaped(pairOf(line, ' ')[0])));
  const mounts = linesOf(section('mounts')).flatMap(line => {
    const [device = '', mount = '', fstype = '', written = '', ...numbers] = line.split(' ').map(unescaped);
    if (!/^[/\\]|:\//.test(device) || fstype === 'none') return [];
    const options = binds.has(mount) ? `${written},bind` : written;
    const [dump = 0, passno = 0] = numbers.map(Number);
    return [{ mount, device, fstype, options, dump, passno, ...sizes.get(mount), uuid: uuids.get(device) || 'N/A' }];
  });
  return [...new Map(mounts.map(one => [one.mount, one])).values()];
}

/** Decodes the escapes in mount paths. The kernel writes a space as `\040`, and findmnt as `\x20`. */
const unescaped = (text: string): string =>
  text.replace(/\\(?:([0-7]{3})|x([0-7][\da-f]))/g, (_all, octal?: string, hex = '') =>
    String.fromCharCode(octal ? Number.parseInt(octal, 8) : Number.parseInt(hex, 16)),
  );

function sizeOf(line: string): readonly [mount: string, Readonly<Record<string, number>>] {
  const fields = line.split(' ');
  const [unit = 0, block_size = 0, block_total = 0, block_available = 0, inode_total = 0, inode_available = 0] =
    fields.map(Number);
  return [
    fields.slice(6).join(' '),
    {
      size_total: unit * block_total,
      size_available: unit * block_available,
      block_size,
      block_total,
      block_available,
      block_used: block_total - block_available,
      inode_total,
      inode_available,
      inode_used: inode_total - inode_available,
    },
  ];
}
