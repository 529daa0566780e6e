import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { ETCD_CLUSTER } from '../../etcd/client/schemas.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { clusterDescription } from '../../platforms/description.ts';

const optionalName = (description: string) =>
  Type.String({ default: '', pattern: '^([A-Za-z0-9_.:][A-Za-z0-9_.:-]*)?$', description });
const optionalPath = (description: string) => Type.String({ default: '', pattern: '^(/[^\\n]*)?$', description });

const params = closedObject({
  etcd_cluster: ETCD_CLUSTER,
  overlay: optionalName('The overlay that starts the members. Default: the one whose role names this etcd cluster.'),
  learners_overlay: optionalName(
    'The overlay that starts a learner. Default: the name of `overlay` with `-learners` appended.',
  ),
  data_dir: optionalPath("etcd's data directory. Default: the `spool` of the role."),
  certificate_dir: optionalPath(
    'The directory of the certificates on the nodes. Default: that of the certificate in the role, or in the mode `etcd` of cmsh.',
  ),
  api_hosts: Type.Array(Type.String(), {
    default: [],
    description: 'The hosts with an API server of Kubernetes, or `none`. Default: those that BCM names.',
  }),
  urls_of: Type.Optional(
    Type.Array(Type.String(), {
      description:
        "The nodes whose URLs and member names are needed besides the members'. If it names none, all are read. If etcd uses a second network, a large BCM site is then not asked for the interfaces of the others.",
    }),
  ),
  cmsh: Type.String({ default: 'cmsh', pattern: '(^|/)cmsh$', description: 'The path of cmsh.' }),
});

export const etcdSite = observe<typeof params, typeof clusterDescription>({
  name: 'etcd_site',
  foresees: true, // Also runs in check mode after skipped changes.
  checksSetup: () => true, // Reads only files and settings, so it may use cached reads.
  summary: 'Reads how its platform runs an etcd cluster: nodes, URLs, directories, API servers, overlays.',
  description: [
    'On BCM, it reads the role Etcd::Host from its source, on the active head node. Parameters override the values from BCM.',
    '',
    'Fails if no overlay starts members of this etcd cluster, or if several do. Also fails if the overlay for learners exists, but would start a member',
    'with another data directory or other URLs.',
  ].join('\n'),
  params,
  returns: clusterDescription,
  examples: [
    {
      title: "Show etcd's data directory",
      yaml: ['- etcd_site:', '  register: site', '- debug:', '    var: site.data_dir'].join('\n'),
    },
  ],
  observe: (probe, given) =>
    describeCluster(probe, { ...given, urls_of: given.urls_of?.length ? given.urls_of : 'all' }),
});
