// The slips after which `npm run record` keeps what `status` reads on a practice cluster.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { reportOfText } from '../../diagnosis/recordings.ts';
import { monitored, type Trial, trialCalled } from './trials.ts';

const inSection6 = (slips: string) => `bcm, extend 1: ${slips}, and stop after 6.3 for node002`;

const TITLES = {
  'wrong-address': inSection6('mistype the address in 6.2 for node002'),
  'wrong-address-of-a-voter': inSection6(
    'mistype the address in 6.2 for node002, and forget --learner in 6.2 for node002',
  ),
  'wrong-port': inSection6('give the client port in 6.2 for node002'),
  'wrong-scheme': inSection6('give the wrong scheme in 6.2 for node002'),
  'wrong-name': inSection6('mistype the name in 6.2 for node002'),
  'misspelt-option': inSection6('misspell the option in 6.3 for node002'),
  'role-on-the-device': inSection6('assign the role to the device in 6.3 for node002'),
  'role-on-the-category': inSection6('assign the role to the category in 6.3 for node002'),
  'members-overlay': inSection6("use the members' overlay in 6.3 for node002"),
  'forgotten-part': inSection6('forget existing in 6.3 for node002'),
  'skipped-command': inSection6('skip 6.2 for node002'),
  'wrong-node': inSection6('name node001 in 6.3 for node002'),
  'stopped-halfway': 'bcm, extend 1: stop after 6.2 for node002',
  'swapped-commands': 'bcm, extend 1: swap 6.2 for node002 with the next, and stop after 6.2 for node002',
  'forgotten-priority': inSection6('forget the priority in 6.3 for node002'),
  'forgotten-clearing': inSection6('forget the clearing in 6.3 for node002'),
  'removal-stopped-halfway': 'bcm, remove one of 3: stop after 5.1 for node003',
  'removal-skipped-command': 'bcm, remove one of 3: skip 5.1 for node003',
  'removal-swapped-commands': 'bcm, remove one of 3: swap 5.1 for node003 with the next',
  'removal-wrong-node': 'bcm, remove one of 3: name node001 in 5.1 for node003',
  'backup-stopped-halfway': 'bcm, back up one of 3: stop after the reinstallation for node003',
  'backup-skipped-copy': 'bcm, back up one of 3: skip the copy of 7.2 for node003',
  'backup-wrong-node': 'bcm, back up one of 3: name node001 in 7.1 for node003',
  'rsync-of-another-node': 'bcm, back up one of 3: take the data of node001 in the copy of 7.2 for node003',
  'rsync-without-slash': 'bcm, back up one of 1: forget the slash in 7.1 for node001',
};

export const RECORDED_SLIPS: readonly { kind: string; trial: Trial; path: string }[] = Object.entries(TITLES).map(
  ([kind, title]) => ({
    kind,
    trial: monitored(trialCalled(title)),
    path: fileURLToPath(new URL(`recordings/${kind}.json.gz`, import.meta.url)),
  }),
);

export const recordedReport = (path: string) => reportOfText(gunzipSync(readFileSync(path)).toString());
