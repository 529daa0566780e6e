import { describe, expect, test } from 'vitest';
import { INPUT_FILE } from '../../src/core/host.ts';
import { MODULE_ENVIRONMENT, PORT_OPEN, readCommand } from '../../src/host/read-command.ts';
import { RUN_ANSIBLE } from '../../src/host/scripts/run-ansible.ts';

const words = (line: string): string[] => line.split(' ');

describe('readCommand accepts as read-only', () => {
  test.each([
    'etcdctl --endpoints=https://10.141.0.1:2379 member list --write-out=json',
    '/cm/local/apps/etcd/3.4.23/bin/etcdctl --command-timeout=5s endpoint status --write-out=json',
    'etcdctl get health --write-out=json',
    'etcdctl --endpoints https://10.141.0.1:2379 member list',
    'etcdctl endpoint hashkv --rev=12',
    'etcdctl alarm list',
    'systemctl show etcd --property=ActiveState',
    'stat --format=%s /var/lib/etcd',
    'hostname',
    'rsync --archive --hard-links --checksum --dry-run --itemize-changes --delete -- /var/lib/etcd/ /backup/',
    'hostname -s',
    'sysctl -n vm.swappiness',
    'date',
    'date -u +%Y%m%d',
    'curl --disable https://10.141.0.1:2380/version --http1.1',
    'curl --disable --silent --fail --max-time 5 --cacert a.pem --cert b.pem --key b.key https://10.141.0.1:2379/debug/vars',
  ])('%s', line => {
    expect(readCommand(words(line)).argv).toEqual(words(line));
  });

  test('the port test, but no variation of it', () => {
    const argv = ['timeout', '5', 'bash', '-c', PORT_OPEN, 'port', '127.0.0.1', '2379'];
    expect(readCommand(argv).argv).toEqual(argv);
    expect(() => readCommand([...argv, 'more'])).toThrow();
    expect(() => readCommand(argv.map(word => (word === PORT_OPEN ? 'reboot' : word)))).toThrow();
    expect(() => readCommand(['timeout', '5', 'reboot'])).toThrow();
  });

  test('the script that reads an environment module', () => {
    const argv = ['bash', '-lc', MODULE_ENVIRONMENT, 'bash', 'etcd/kube-default'];
    expect(readCommand(argv, { timeoutMs: 5 }).timeoutMs).toBe(5);
  });

  test('a module of Ansible, in check mode only', () => {
    const argv = ['sh', '-c', RUN_ANSIBLE, 'sh', INPUT_FILE, '/usr/bin/python3.11'];
    const input = (check: boolean) => `id\n{"ANSIBLE_MODULE_ARGS":{"_ansible_check_mode":${check}}}\nprogram`;
    expect(readCommand(argv, { input: input(true) }).argv).toEqual(argv);
    expect(() => readCommand(argv, { input: input(false) })).toThrow();
    expect(() => readCommand(argv)).toThrow();
    expect(() => readCommand([...argv.slice(0, 5), '/sbin/reboot'], { input: input(true) })).toThrow();
  });

  test('cmsh with read-only commands', () => {
    const input = 'configurationoverlay; use kube-default-etcd; get nodes\ndevice status\n';
    expect(readCommand(['cmsh', '-f', INPUT_FILE], { input }).input).toBe(input);
    expect(readCommand(['cmsh', '-c', input]).argv).toContain(input);
  });
});

describe('readCommand rejects', () => {
  test.each([
    'etcdctl member add node002 --learner --peer-urls=https://10.141.0.2:2380',
    'etcdctl --endpoints=https://10.141.0.1:2379 member remove 10cee25dc156ff4a',
    'sysctl vm.swappiness=1',
    'sysctl -p',
    'sysctl --system',
    // The value of an option is not a subcommand.
    'systemctl -p show stop etcd',
    'etcdctl --password get member remove 10cee25dc156ff4a',
    'etcdctl put member list',
    'etcdctl alarm disarm',
    'etcdctl snapshot save /tmp/list',
    'etcdctl snapshot restore status',
    'systemctl restart etcd',
    'hostname node004',
    'hostname -F /etc/hostname',
    'date -s 12:00',
    'date 112312002026',
    'rm -rf /var/lib/etcd',
    'rsync --archive /var/lib/etcd/ /backup/',
    'rsync --archive --dry-run node001:/var/lib/etcd/ /backup/',
    'rsync --archive --dry-run --rsh=/tmp/evil /var/lib/etcd/ /backup/',
    'rsync --archive --dry-run --log-file=/etc/passwd /var/lib/etcd/ /backup/',
    'sh -c true',
    'bash -lc true',
    'bash',
    'curl --disable --request DELETE https://10.141.0.1:2379/v2/members/1',
    'curl --disable -XPOST https://10.141.0.1:2379/v3/kv/put',
    'curl --disable --output /etc/passwd https://10.141.0.1:2379/health',
    'curl --disable -O https://10.141.0.1:2379/health',
    'curl --disable --config evil https://10.141.0.1:2379/health',
    'curl --disable file:///etc/shadow',
    'curl --disable https://10.141.0.1:2379/health https://10.141.0.2:2379/health',
    // Without --disable, curl obeys the host's .curlrc.
    'curl --silent https://10.141.0.1:2379/health',
  ])('%s', line => {
    expect(() => readCommand(words(line))).toThrow('cannot be used to read');
  });

  test('another script in place of the one that loads a module', () => {
    expect(() => readCommand(['bash', '-lc', `${MODULE_ENVIRONMENT}; reboot`, 'bash', 'etcd'])).toThrow(
      'cannot be used to read',
    );
  });

  test.each([
    'use a\ncommit',
    'configurationoverlay; use a; set priority 1',
    'device power off -n node001',
    'get nodes > /etc/passwd',
    'list | sh',
    '!reboot',
    'get `reboot`',
    'getset a',
    'device; status node002; commit',
  ])('cmsh <<< %s', input => {
    expect(() => readCommand(['cmsh', '-c', input])).toThrow('cannot be used to read');
    expect(() => readCommand(['cmsh', '-f', INPUT_FILE], { input })).toThrow('cannot be used to read');
  });

  test('cmsh without a script', () => {
    expect(() => readCommand(['cmsh', '-f', INPUT_FILE])).toThrow('cannot be used to read');
  });
});
