// Draws scripts for cmsh from the commands in the vendor's manual and article. It knows nothing of quorate's parser.
import * as fc from 'fast-check';
import { OVERLAY, ROLE } from './own-commands.ts';

const oneOf = (...values) => fc.constantFrom(...values);
const joined = (...parts) =>
  fc.tuple(...parts.map(part => (typeof part === 'string' ? fc.constant(part) : part))).map(words => words.join(''));

const node = oneOf('node002', 'node003', 'node004', 'node005');
const nodes = oneOf(
  'node003',
  'node004',
  'node004,node005',
  'node002,node003',
  'node001..node003',
  'node00[4-5]',
  'node00[2-4]',
);
const category = oneOf('default', 'gpu');
const selection = fc.oneof(
  joined(oneOf('-n ', '--nodes ', ''), nodes),
  joined(oneOf('-c ', '--category '), category),
  oneOf('-l etcd::host', '-l login', '-e kube-default-etcd'),
);
const mode = oneOf('FULL', 'NOSYNC', 'AUTO');
const modeProperty = oneOf('installmode', 'nextinstallmode');
const restart = oneOf('reboot', 'power reset');
const option = oneOf(
  '--snapshot-count=5000',
  '--max-request-bytes=3000000',
  '--snapshot-cuont=5000',
  '--heartbeat-interval=900',
);

export const drawnScripts = fc.oneof(
  joined('device; ', restart, ' ', selection),
  joined('device; foreach ', selection, ' (', restart, ')'),
  joined('device; use ', node, '; set ', modeProperty, ' ', mode, '; commit', oneOf('', '; reboot')),
  joined('device; foreach ', selection, ' (set ', modeProperty, ' ', mode, '); commit'),
  joined(
    'category; use ',
    category,
    '; set installmode ',
    mode,
    '; commit',
    oneOf('', '; device; reboot -c gpu', '; device; reboot node003'),
  ),
  joined('device; foreach ', selection, ' (set category ', category, '); commit'),
  joined(
    'device; use ',
    node,
    '; ',
    oneOf('fsmounts; remove /scratch', 'fsexports; remove /home', 'services; remove ntpd', 'interfaces; list'),
    '; commit',
  ),
  joined(
    oneOf('device; use node004', 'category; use gpu'),
    '; roles; ',
    oneOf('assign login', 'unassign etcd::host', 'assign etcd::host; set etcdcluster kube-default'),
    '; commit',
  ),
  joined(
    `${OVERLAY}; `,
    oneOf('append', 'removefrom', 'set'),
    ' ',
    fc.oneof(joined('nodes ', nodes), joined('categories ', category)),
    '; commit',
  ),
  joined(
    `${OVERLAY}; `,
    oneOf(
      'set priority 600',
      'set priority -1',
      'clear nodes',
      'clear categories',
      'set allheadnodes no',
      'roles; unassign etcd::host',
    ),
    '; commit',
  ),
  joined(`${ROLE}; `, oneOf('append', 'set'), ' options ', option, '; commit'),
  joined(
    'etcd; use kube-default; set ',
    oneOf('heartbeatinterval 150', 'heartbeatinterval 900', 'electiontimeout 2000'),
    '; commit',
  ),
);

export const drawnCases = fc.record({
  script: drawnScripts,
  call: oneOf('its words', 'its words', 'a file for cmsh', 'a script on the head node'),
  /** True if the overlay has the members' category instead of their names. */
  isByCategory: fc.boolean(),
  delay: oneOf(1, 11, 30),
});
