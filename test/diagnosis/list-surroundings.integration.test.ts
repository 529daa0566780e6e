// The listing of a node's surroundings, in a real shell. The output of the programs was recorded on Debian 12.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseSurroundings } from '../../src/facts/host/surroundings.ts';
import { LIST_SURROUNDINGS } from '../../src/host/scripts/inspections.ts';

const IPTABLES = `*filter
:INPUT DROP [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
:KUBE-FORWARD - [0:0]
-A INPUT -p tcp -m tcp --dport 2380 -j REJECT --reject-with icmp-port-unreachable
-A FORWARD -j KUBE-FORWARD
COMMIT
*nat
:PREROUTING ACCEPT [0:0]
:INPUT ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
:POSTROUTING ACCEPT [0:0]
-A OUTPUT -p tcp -m tcp --dport 2379 -j REDIRECT --to-ports 1
COMMIT`;

const NFTABLES = `table ip filter {
	chain KUBE-FORWARD {
	}

	chain FORWARD {
		type filter hook forward priority filter; policy accept;
		counter jump KUBE-FORWARD
	}

	chain INPUT {
		type filter hook input priority filter; policy drop;
		tcp dport 2380 counter reject
	}
}
table ip nat {
	chain OUTPUT {
		type nat hook output priority -100; policy accept;
		tcp dport 2379 counter redirect to :1
	}
}
table inet site {
	set peers {
		type ipv4_addr
		elements = { 10.0.0.1 }
	}

	chain in {
		type filter hook input priority filter; policy drop;
		tcp dport 2379 counter accept
	}
}
table ip kube-proxy {
	chain services {
		drop
	}
}`;

const ROUTES = `10.141.0.0/16 dev eth0 proto kernel scope link src 10.141.0.1
blackhole 10.141.0.2
10.244.1.7 dev cali5f3a scope link
local 10.141.0.1 dev eth0 table local proto kernel scope host src 10.141.0.1`;

const printing = text => `cat <<'END'\n${text}\nEND`;

async function listedWith(programs) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-surroundings-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, script] of Object.entries(programs))
    await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}` };
  return parseSurroundings((await execa('sh', ['-c', LIST_SURROUNDINGS], { env, stripFinalNewline: false })).stdout);
}

test('the listing of a node has each firewall rule once, and omits the rules of Kubernetes', async () => {
  expect(await listedWith({ 'iptables-save': printing(IPTABLES), nft: printing(NFTABLES) })).toMatchObject({
    iptables: [
      '-t filter -P INPUT DROP',
      '-t filter -A INPUT -p tcp -m tcp --dport 2380 -j REJECT --reject-with icmp-port-unreachable',
      '-t nat -A OUTPUT -p tcp -m tcp --dport 2379 -j REDIRECT --to-ports 1',
    ],
    nftables: ['inet site in policy drop', 'inet site in tcp dport 2379 counter accept'],
  });
});

test('a program that fails halfway lists nothing, and nft then shows the tables of iptables too', async () => {
  const listed = await listedWith({ 'iptables-save': `${printing(IPTABLES)}\nexit 1`, nft: printing(NFTABLES) });
  expect(listed).not.toHaveProperty('iptables');
  expect(listed.nftables).toContain('ip filter INPUT policy drop');
});

test("routes are listed without the host's own address and those of pods", async () => {
  const listed = await listedWith({ ip: `case "$*" in *route*) ${printing(ROUTES)}\nesac` });
  expect(listed.routes).toEqual(['10.141.0.0/16 dev eth0 proto kernel scope link', 'blackhole 10.141.0.2']);
  expect(listed.localhost).toEqual(['127.0.0.1']);
  expect(listed['file-systems']).toContainEqual(expect.stringMatching(/^\/ \(/));
});
