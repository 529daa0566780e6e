// The reading forms of the programs with which people examine a host's hardware. Most of them can also test, reset or
// configure a device, and the options and subcommands for that are left out.

import { type Reader, verbs } from './reader.ts';

const LVM_REPORT: Reader = {
  options:
    '-a --all -v --verbose -o: --options: -O: --sort: --units: --noheadings --nosuffix --separator: --reportformat:',
  operands: 'any',
};

export const DIAGNOSTICS: Readonly<Record<string, Reader>> = {
  blkid: { options: '-o: --output: -s: --match-tag: -t: -L: -U: -p --probe', operands: 'any' },
  dmidecode: { options: '-t: --type: -s: --string: -q --quiet -u --dump -H: --handle:', operands: 'none' },
  'edac-util': { options: '-v --verbose -q --quiet -s --status -r? --report?', operands: 'none' },
  ethtool: {
    options: '-i --driver -S --statistics -k --show-features -g --show-ring -a --show-pause -l --show-channels -m -P',
    operands: 'any',
  },
  hostnamectl: { options: '--static --transient --pretty --json:', operands: verbs('$|status') },
  ibstat: { options: '-l --list_of_cas -s --short -p --port_list', operands: 'any' },
  ibstatus: { options: '', operands: 'any' },
  iostat: { options: '-c -d -h -k -m -N -s -t -x -y -z -p? -o: --human --pretty', operands: 'any' },
  ipmitool: {
    options: '-I: -H: -p: -U: -P: -f: -E -L: -C: -N: -R: -k: -y: -A: -b: -t: -d: -c -v',
    operands:
      verbs(`sel$|sel list|sel elist|sel info|sel get|sel time get|sdr$|sdr list|sdr elist|sdr info|sdr type|sdr get
      |sensor$|sensor list|sensor get|sensor reading|fru$|fru print|fru list|lan print|mc info|bmc info|chassis status
      |chassis power status|power status|dcmi power reading`),
  },
  lshw: { options: '-short -businfo -json -xml -quiet -sanitize -numeric -class: -C: -c:', operands: 'none' },
  lsmem: { options: '-a --all -b --bytes -J --json -o: --output: --summary?', operands: 'none' },
  lspci: { options: '-v -k -n -m -t -D -b -P -s: -d:', operands: 'none' },
  lsscsi: { options: '-g --generic -l --long -s --size -t --transport -v --verbose -w --wwn', operands: 'any' },
  lsusb: { options: '-v --verbose -t --tree -s: -d:', operands: 'none' },
  lvs: LVM_REPORT,
  mdadm: {
    options: '-D --detail -E --examine -Q --query -s --scan -b --brief -v --verbose -Y --export -t --test',
    operands: 'any',
  },
  mpstat: { options: '-A -u -I: -P: -o:', operands: 'any' },
  numactl: { options: '-H --hardware -s --show', operands: 'none' },
  'nvidia-smi': {
    options:
      '-L --list-gpus -q --query -x --xml-format -i: --id: -d: --display: -m --query-gpu: --query-compute-apps: --format:',
    operands: verbs('$|topo$'),
  },
  nvme: {
    options: '-o: --output-format: -H --human-readable -v --verbose',
    operands: verbs('list|list-subsys|smart-log|error-log|fw-log|self-test-log|id-ctrl|id-ns'),
  },
  pvs: LVM_REPORT,
  'ras-mc-ctl': { options: '--status --summary --errors --error-count --layout --mainboard', operands: 'none' },
  sensors: { options: '-A --no-adapter -u -j -f --fahrenheit', operands: 'any' },
  smartctl: {
    options: `-H --health -i --info -a --all -x --xall -A --attributes -c --capabilities -l: --log: -d: --device: -j --json?
      -q: --quietmode: -n: --nocheck: --scan`,
    operands: 'any',
  },
  vgs: LVM_REPORT,
  vmstat: { options: '-a --active -d --disk -s --stats -t --timestamp -w --wide -S: --unit:', operands: 'any' },
};
