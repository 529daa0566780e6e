import { readCommand } from '../host/read-command.ts';
import { askIfReady, etcdServersOf, readKubeadmServers } from '../platforms/kubernetes/api-server.ts';
import { type ApiServers, findApiServers } from '../platforms/kubernetes/find-api-servers.ts';
import type { Assumption, ExaminedSite } from './assumption.ts';

const SCRIPTS = '/cm/local/apps/cmd/scripts';
const NONE = { said: 'no API server is found' };

const isBefore10 = ({ bcm }: ExaminedSite): boolean => Number(bcm.version?.split('.')[0] ?? 0) < 10;

/** Searches for API servers on the hosts that BCM lists for them, on the head node and on the etcd nodes. */
const find = ({ head, bcm }: ExaminedSite): Promise<ApiServers> =>
  findApiServers(head, [...new Set([...bcm.apiHosts, head.name, ...bcm.clusters.keys()])]);

export const kubernetesAssumptions: readonly Assumption[] = [
  {
    text: 'BCM names the hosts with an API server of Kubernetes: by the role Kubernetes::ApiServer, or by `controlplane` of the role of the kubelet',
    source: 'C',
    async check(site) {
      const { found } = await find(site);
      if (found.size === 0) return NONE;
      const hosts = [...found.keys()];
      const said = `named: ${site.bcm.apiHosts.join(', ') || 'none'}\nfound: ${hosts.join(', ')}`;
      return { asExpected: hosts.toSorted().join() === site.bcm.apiHosts.toSorted().join(), said };
    },
  },
  {
    text: 'The API server is a systemd unit with BCM 9, and a static pod since BCM 10',
    source: 'D',
    async check(site) {
      const { found } = await find(site);
      if (found.size === 0) return NONE;
      const wanted = isBefore10(site) ? 'systemd unit' : 'static pod';
      return {
        asExpected: [...found.values()].every(({ runsAs }) => runsAs === wanted),
        said: [...found].map(([host, { runsAs }]) => `${host}: ${runsAs}`).join('\n'),
      };
    },
  },
  {
    text: 'Its options name the etcd servers, and it answers `/readyz`',
    source: 'D',
    async check(site) {
      const { found } = await find(site);
      if (found.size === 0) return NONE;
      const asked = [...found].map(async ([host, server]) => {
        const readiness = await askIfReady(site.head.peer(host), server);
        const urls = etcdServersOf(server);
        return { isGood: readiness === 'ready' && urls.length > 0, line: `${host}: ${readiness}; ${urls.join(', ')}` };
      });
      const answers = await Promise.all(asked);
      return { asExpected: answers.every(({ isGood }) => isGood), said: answers.map(({ line }) => line).join('\n') };
    },
  },
  {
    text: 'Since BCM 10, the configuration of kubeadm names the etcd servers, and an API server tells it',
    source: 'C',
    async check(site) {
      const [first] = isBefore10(site) ? [] : (await find(site)).found;
      if (!first) return { said: isBefore10(site) ? 'this is an earlier BCM' : NONE.said };
      const urls = await readKubeadmServers(site.head.peer(first[0]), first[1]);
      return { asExpected: urls !== undefined, said: urls?.join(', ') ?? 'it does not tell' };
    },
  },
  {
    text: `Since BCM 10, ${SCRIPTS} has cm-kubeadm-manage`,
    source: 'C',
    neededTo: 'change members',
    async check(site) {
      const isThere = await hasScript(site, 'cm-kubeadm-manage');
      return {
        asExpected: isBefore10(site) ? undefined : isThere,
        said: isThere ? 'it is there' : 'it is not there',
      };
    },
  },
  {
    text: 'BCM may have cm-etcd-manage, which quorate does not need',
    source: 'D',
    check: async site => ({ said: (await hasScript(site, 'cm-etcd-manage')) ? 'it is there' : 'it is not there' }),
  },
];

const hasScript = async ({ head }: ExaminedSite, name: string): Promise<boolean> =>
  (await head.read(readCommand(['test', '-x', `${SCRIPTS}/${name}`]))).code === 0;
