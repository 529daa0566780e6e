import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Module } from '../../core/module.ts';
import type { ValueMap } from '../../core/value.ts';
import { FACTS_FOLDER } from '../../host/scripts/gather-facts.ts';
import type { FindModule } from '../../language/analysis/modules/custom-modules.ts';
import { factsOfAnsible } from '../../modules/hosts/facts/facts-schema.ts';
import { resultMap } from '../../runner/interpreter/variables/values.ts';

const MENTION = new RegExp(`\\bansible_(?:facts(?:\\.|\\[["']|\\.get\\(["']))?(${factsOfAnsible.join('|')})\\b`, 'g');

/**
 * Wraps a fact-gathering module so that Ansible's `setup` supplies the facts that `texts` mention and quorate does not
 * gather. Other modules are returned unchanged. `texts` is called when the module runs, because more files may have been
 * read by then.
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
    const needed = namedFacts();
    const own = resultMap(await module.observe(probe, params));
    if (needed.length === 0) return own;
    const theirs = await factsFrom(await findSetup(), probe, needed);
    return { ...own, ansible_facts: { ...resultMap(own.ansible_facts), ...theirs } };
  };
  return { ...module, observe };
}

/** Gathers facts with Ansible's `setup`, and strips the prefix `ansible_` from their names. */
async function factsFrom(
  setup: Awaited<ReturnType<FindModule>>,
  probe: Probe,
  needed: readonly string[],
): Promise<ValueMap> {
  if (!setup || 'why' in setup || setup.kind !== 'observe') {
    const message = `the playbook uses the fact \`${needed[0]}\`, which needs ansible-core on this machine`;
    throw new Failure('task-failed', message, setup && 'why' in setup ? { note: setup.hint } : {});
  }
  const { ansible_facts } = resultMap(
    await setup.observe(probe, { filter: needed, gather_subset: 'all', fact_path: FACTS_FOLDER }),
  );
  return Object.fromEntries(
    Object.entries(resultMap(ansible_facts)).map(([name, value]) => [name.replace(/^ansible_/, ''), value]),
  );
}
