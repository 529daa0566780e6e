// Finds what a playbook has done to etcd's unit and settings, and to other services, that the model cannot judge.

import { MODELLED_FLAGS } from '../../etcd/model/flags.ts';
import { API_SERVER_UNIT } from '../../memory-cluster/api-server.ts';
import type { MemoryCluster } from '../../memory-cluster/cluster.ts';
import type { Machine } from '../../memory-cluster/machine.ts';
import { flagsOf } from '../../memory-cluster/settings.ts';
import { isModelled } from '../../memory-cluster/unit-start.ts';
import { type Directive, launchOf, type Unit } from '../../memory-cluster/units.ts';
import type { Assumption } from '../assumptions.ts';

/** A line or setting that is not modelled. Its value is only compared and never shown, because it may be a secret. */
interface Unmodelled {
  readonly name: string;
  readonly value: string;
  readonly text: string;
}

/** Remembers the cluster as it is now. The function that it returns lists the assumptions that were added since. */
export function watchUnits({ machines }: MemoryCluster): () => readonly Assumption[] {
  const known = new Set(machines.flatMap(machine => unmodelledOn(machine).map(one => anonymous(one, machine))));
  const pids = new Map(machines.map(machine => [machine, new Map(machine.pids)]));
  const addedOn = (machine: Machine): readonly Assumption[] =>
    unmodelledOn(machine)
      .filter(one => !known.has(anonymous(one, machine)))
      .map(({ name, text }) => ({ kind: 'unmodelled', name, text }));
  return () => [
    ...machines.flatMap(addedOn),
    ...machines.flatMap(unloadedOn),
    ...machines.flatMap(machine => servicesStartedOn(machine, pids.get(machine))),
  ];
}

/** A new member has the same lines as the others, with its own name and address in them. */
const anonymous = ({ text, value }: Unmodelled, { name, address }: Machine): string =>
  `${text} ${value.replaceAll(name, '').replaceAll(address, '')}`;

function unmodelledOn(machine: Machine): readonly Unmodelled[] {
  // A static pod has no written unit.
  const unit = machine.writtenUnit(machine.etcdUnit) ?? machine.unit(machine.etcdUnit);
  if (!unit) return [];
  return [...unit.directives.filter(one => !isModelled(one)).map(ofDirective), ...unmodelledSettings(unit, machine)];
}

function ofDirective({ section, name, value }: Directive): Unmodelled {
  const place = section === '' ? 'outside any section of' : `in [${section}] of`;
  return { name, value, text: `${name} ${place} etcd's unit` };
}

function unmodelledSettings(unit: Unit, { disk }: Machine): readonly Unmodelled[] {
  const launch = launchOf(unit, disk);
  const settings = [...flagsOf(launch, disk)].filter(([name]) => !MODELLED_FLAGS.has(name));
  const variables = [...launch.environment].filter(([name]) => !name.startsWith('ETCD'));
  return [
    ...settings.map(([name, value]) => ({ name, value, text: `the setting ${name}` })),
    ...variables.map(([name, value]) => ({ name, value, text: `the variable ${name} of etcd` })),
  ];
}

function unloadedOn(machine: Machine): readonly Assumption[] {
  const stale = [...machine.pids.keys()].filter(unit => machine.needsReload(unit) || machine.staleStarts.has(unit));
  return stale.map(unit => {
    const when = machine.needsReload(unit) ? 'followed' : 'came before its start';
    return { kind: 'unloaded', name: 'daemon-reload', text: `the change of ${unit}, because no daemon-reload ${when}` };
  });
}

function servicesStartedOn(machine: Machine, before: ReadonlyMap<string, number> | undefined): readonly Assumption[] {
  const isOther = (unit: string): boolean => unit !== machine.etcdUnit && unit !== API_SERVER_UNIT;
  const started = [...machine.pids].filter(([unit, pid]) => isOther(unit) && before?.get(unit) !== pid);
  return started.map(([unit]) => ({ kind: 'service', name: unit, text: unit }));
}
