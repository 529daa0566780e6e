import { initialState, NO_STATE, type State } from '../../lab/standin/state.ts';

/** Returns the CMDaemon stand-in's state for five nodes, of which those in `members` have the role Etcd::Host. */
export function clusterState(
  members: readonly string[],
  changes: Partial<State> = {},
  controlPlane?: readonly string[],
): State {
  const state = initialState({
    nodes: [1, 2, 3, 4, 5].map(n => ({ name: `node00${n}`, ip: `10.141.0.${n}` })),
    headnode: { name: 'headnode', ip: '10.141.255.254' },
    members,
    controlPlane,
    site: changes.site ?? [],
    profile: 'strict',
    scale: 1,
    etcdVersion: '3.4.23',
    bcmVersion: '9.2',
  });
  return { ...state, canSwitchOn: true, ...changes, faults: { ...NO_STATE.faults, ...changes.faults } };
}
