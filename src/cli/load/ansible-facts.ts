import { Failure } from '../../core/failure.ts';
import type { Module } from '../../core/module.ts';
import { isMap } from '../../core/value.ts';
import type { FindModule } from '../../language/analysis/modules/own-modules.ts';
import { factsOfAnsible } from '../../modules/hosts/facts/facts-schema.ts';
import { resultMap } from '../../runner/values.ts';

const MENTION = new RegExp(`\\bansible_(?:facts(?:\\.|\\[["']|\\.get\\(["']))?(${factsOfAnsible.join('|')})\\b`, 'g');

/**
 * A module that gathers facts, with those of Ansible's `setup` that quorate does not gather and that one of the texts names. Any other module
 * stays as it is. `texts` are asked for when it runs, because more may have been read by then.
 */
export function withAnsibleFacts(
  module: Module,
  texts: () => Iterable<string>,
  findSetup: () => ReturnType<FindModule>,
): Module {
  if (module.kind !== 'observe' || !['setup', 'gather_facts'].includes(module.name)) return module;
  let named: { readonly count: number; readonly facts: readonly string[] } | undefined;
  const namedFacts = (): readonly string[] => {
    const all = [...texts()];
    if (named?.count === all.length) return named.facts;
    const facts = new Set(all.flatMap(text => [...text.matchAll(MENTION)].map(([, name = '']) => name)));
    named = { count: all.length, facts: [...facts] };
    return named.facts;
  };
  const observe: typeof module.observe = async (probe, params) => {
    const wanted = namedFacts();
    const own = resultMap(await module.observe(probe, params));
    if (wanted.length === 0) return own;
    const setup = await findSetup();
    if (!setup || 'why' in setup || setup.kind !== 'observe') {
      const hint = setup && 'why' in setup ? { hint: setup.hint } : {};
      throw new Failure(
        'task-failed',
        `the playbook uses the fact \`${wanted[0]}\`, which needs ansible-core on this machine`,
        hint,
      );
    }
    const { ansible_facts: theirs = {} } = resultMap(
      await setup.observe(probe, { filter: wanted.map(name => `ansible_${name}`) }),
    );
    const added = wanted.flatMap(name =>
      isMap(theirs) && `ansible_${name}` in theirs ? [[name, theirs[`ansible_${name}`]]] : [],
    );
    return { ...own, ansible_facts: { ...resultMap(own.ansible_facts), ...Object.fromEntries(added) } };
  };
  return { ...module, observe };
}
