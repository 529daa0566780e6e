/** The API that custom modules import as `quorate`. Modules must not use types or values that are not exported here. */

export { type Static, Type } from 'typebox';
export { AnswerLost, Cancelled, Failure, Unreachable } from './core/failure.ts';
export type { MembershipRisk, OpaqueRisk, Risk, ServiceRisk } from './core/guard.ts';
export { noRisks } from './core/guard.ts';
export type { Clock, Host, LocalFiles, Out, Probe, RunOptions } from './core/host.ts';
export type { Change, Module, ModuleFinding, Observation } from './core/module.ts';
export type { RunEffect } from './core/modules/run-effect.ts';
export type { Json } from './core/value.ts';
export { readCommand } from './host/read-command.ts';
export { defineModule } from './sdk/custom/define.ts';
export { type EtcdctlOptions, readEtcd, writeEtcd } from './sdk/custom/etcdctl.ts';
