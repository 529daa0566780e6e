import { readCommand } from '../host/read-command.ts';
import { CMSH_PATH } from '../platforms/bcm/cluster.ts';
import { type CmshQuery, deviceQueries, deviceStatusesQuery, effectiveRolesQuery } from '../platforms/bcm/devices.ts';
import { etcdRolePath, etcdRoleProperties, overlayNamesQuery, readEtcdRole } from '../platforms/bcm/etcd-role.ts';
import { cleanLines, problemIn } from '../platforms/bcm/output.ts';
import { overlayPath, parseTogether, readTogether } from '../platforms/bcm/reading.ts';
import { groupQuery, resultOfQuery } from '../platforms/bcm/roles/site-roles.ts';
import { RELEASE_FILE, versionInRelease, versionQuery } from '../platforms/bcm/version.ts';
import type { EtcdRoleSource } from '../platforms/manual-steps.ts';
import { type Assumption, type AssumptionResult, type ExaminedSite, formatCmshOutput } from './assumption.ts';
import { TRIAL_OVERLAY } from './trial.ts';

const NO_OVERLAY = 'quorate-doctor';
const MAX_NODES_ASKED = 50;

export const cmshAssumptions: readonly Assumption[] = [
  {
    text: 'cmsh names the nodes, and those among them that run etcd',
    source: 'D',
    neededTo: 'take a snapshot',
    async check({ whyNoInventory, bcm }) {
      if (whyNoInventory !== undefined) return { asExpected: false, said: whyNoInventory };
      const members = [...bcm.clusters.keys()];
      return { asExpected: members.length > 0, said: members.join(', ') || 'no node has the role Etcd::Host' };
    },
  },
  {
    text: `cmsh is installed as ${CMSH_PATH}`,
    source: 'C',
    check: async ({ cmsh }) => ({ asExpected: cmsh === CMSH_PATH, said: cmsh }),
  },
  {
    text: '`main; versioninfo` names the version of the cluster manager',
    source: 'C',
    check: site => isUnderstood(site, versionQuery),
  },
  {
    text: `${RELEASE_FILE} names the same release`,
    source: 'C',
    async check({ head, ask }) {
      const { stdout } = await head.read(readCommand(['cat', RELEASE_FILE]));
      const [version, release] = [
        versionQuery.parse((await ask(versionQuery.commands)).stdout),
        versionInRelease(stdout),
      ];
      return {
        asExpected: release !== undefined && release.split('.')[0] === version?.split('.')[0],
        said: stdout.trim(),
      };
    },
  },
  {
    text: 'cmsh lists the devices as JSON',
    source: 'D',
    async check(site) {
      for (const [at, question] of deviceQueries.entries()) {
        const { asExpected } = await isUnderstood(site, question);
        if (asExpected) return { asExpected: at === 0, said: `understood: ${question.commands.at(-1)}` };
      }
      return { asExpected: false, said: formatCmshOutput(await site.ask(deviceQueries.at(-1)?.commands ?? [])) };
    },
  },
  {
    text: '`device; status` has a line for each device with its status in brackets',
    source: 'D',
    neededTo: 'reinstall a node',
    check: site => isUnderstood(site, deviceStatusesQuery),
  },
  {
    text: '`use` of an object that does not exist says "Unable to find"',
    source: 'C',
    neededTo: 'change members',
    async check({ ask }) {
      const out = await ask(overlayPath(NO_OVERLAY).enter);
      return { asExpected: problemIn(out)?.kind === 'missing', said: formatCmshOutput(out) };
    },
  },
  {
    text: '`roles; list -p` shows the roles of a node, each with where it comes from',
    source: 'D',
    async check(site) {
      const node = [...site.bcm.roles].find(([, role]) => role)?.[0] ?? site.nodes[0];
      return node === undefined ? { said: 'BCM names no node' } : await isUnderstood(site, effectiveRolesQuery([node]));
    },
  },
  {
    text: 'The other nodes show their roles too; one that does not is taken to run no etcd',
    source: 'I',
    async check({ ask, bcm }) {
      const sample = [...bcm.roles.keys()].slice(0, MAX_NODES_ASKED);
      if (sample.length === 0) return { said: 'BCM names no node' };
      const roles = await resultOfQuery(ask, effectiveRolesQuery(sample));
      return typeof roles === 'string'
        ? { asExpected: false, said: roles }
        : { asExpected: true, said: `${roles.size} were asked` };
    },
  },
  {
    text: '`foreach -l etcd::host` lists the nodes with that role, so that a large site need not be asked node by node',
    source: 'C',
    async check({ ask, bcm }) {
      const listed = await resultOfQuery(ask, groupQuery('-l', 'etcd::host'));
      if (typeof listed === 'string') return { asExpected: false, said: listed };
      const members = [...bcm.clusters.keys()];
      return {
        asExpected: members.length === 0 ? undefined : members.every(node => listed.includes(node)),
        said: listed.join(', '),
      };
    },
  },
  {
    text: 'cmsh lists the configuration overlays',
    source: 'D',
    async check(site) {
      const answer = await isUnderstood(site, overlayNamesQuery);
      if (!answer.said.includes(TRIAL_OVERLAY)) return answer;
      return { ...answer, said: `${TRIAL_OVERLAY} is left from a trial; --try-writes removes it\n${answer.said}` };
    },
  },
  {
    text: 'The role Etcd::Host has the properties of the article, and `get name` separates their values',
    source: 'S',
    neededTo: 'change members',
    async check({ bcm, ask }) {
      const source = etcdSource(bcm.roles);
      if (!source) return { said: 'no node has the role' };
      const path = etcdRolePath(source);
      const out = await ask(readTogether(path, etcdRoleProperties));
      const values = parseTogether(path, etcdRoleProperties, out.stdout);
      return { asExpected: values !== undefined && readEtcdRole(values) !== undefined, said: formatCmshOutput(out) };
    },
  },
  {
    text: 'No member has its role from a category, from which one node cannot be taken out',
    source: 'D',
    neededTo: 'change members',
    async check({ bcm }) {
      if (!etcdSource(bcm.roles)) return { said: 'no node has the role Etcd::Host' };
      const nodes = [...bcm.roles].flatMap(([node, role]) => (role?.from === 'category' ? node : []));
      return { asExpected: nodes.length === 0, said: nodes.join(', ') || 'none has' };
    },
  },
  {
    text: 'An overlay gives the members their role, as a reinstallation, `backup-member` and `restore-cluster` need',
    source: 'D',
    neededTo: 'reinstall a node',
    async check({ bcm }) {
      const sources = [
        ...new Set([...bcm.roles.values()].flatMap(role => (role ? [`${role.from} ${role.name}`] : []))),
      ];
      if (sources.length === 0) return { said: 'no node has the role Etcd::Host' };
      return { asExpected: sources.every(source => source.startsWith('overlay ')), said: sources.join('\n') };
    },
  },
];

/** Returns the source of the role Etcd::Host on the first node that has it. */
export const etcdSource = (roles: ReadonlyMap<string, EtcdRoleSource | null>): EtcdRoleSource | undefined =>
  [...roles.values()].find(role => role !== null) ?? undefined;

/** Sends one of quorate's queries to cmsh and checks that the output can be parsed. */
async function isUnderstood<T>({ ask }: ExaminedSite, { commands, parse }: CmshQuery<T>): Promise<AssumptionResult> {
  const out = await ask(commands);
  const asExpected = !problemIn(out) && parse(out.stdout) !== undefined;
  return { asExpected, said: asExpected ? cleanLines(out.stdout).join('\n') : formatCmshOutput(out) };
}
