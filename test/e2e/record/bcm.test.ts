import { describeRecordings } from '../../support/stage/record.ts';

describeRecordings('BCM 9');
describeRecordings('BCM 11');
describeRecordings('one member');
