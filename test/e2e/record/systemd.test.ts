import { describeRecordings } from '../../support/stage/record.ts';

describeRecordings('systemd');
describeRecordings('systemd alone');
