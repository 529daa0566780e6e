import { describe, expect, it } from 'vitest';
import { INPUT_FILE } from '../../../src/core/host.ts';
import { readCommand } from '../../../src/host/read-command.ts';
import { clusterState } from '../../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../../src/memory-cluster/platforms/bcm-store.ts';
import { invocation, scriptText } from '../../../src/platforms/bcm/script.ts';
import { versionInRelease, versionQuery } from '../../../src/platforms/bcm/version.ts';
import { cmshHost } from '../../support/cmsh-host.ts';

describe('the version of BCM', () => {
  it('is read from cmsh', async () => {
    const { host } = cmshHost(memoryStore(clusterState([], { bcmVersion: '11.0' })));
    const input = scriptText(versionQuery.commands);
    const { stdout } = await host.read(readCommand(invocation(INPUT_FILE, 'cmsh'), { input }));
    expect(versionQuery.parse(stdout)).toBe('11.0');
  });

  it.each([
    ['Cluster Manager          11.0\nCMDaemon  3.1\n', '11.0'],
    ['Version 3\nCluster Manager   10.25.03a', '10.25.03a'],
    ['Command not found: main', undefined],
    ['CMDaemon 3.1', undefined],
  ])('in the answer %j is %s', (stdout, version) => {
    expect(versionQuery.parse(stdout)).toBe(version);
  });

  it.each([
    ['Cluster Manager v9.1\n', '9.1'],
    ['Base Command Manager 11.34.0 (2026-09-11)', '11.34.0'],
    ['', undefined],
  ])('in the file %j is %s', (text, version) => {
    expect(versionInRelease(text)).toBe(version);
  });
});
