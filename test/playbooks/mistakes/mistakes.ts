// Makes copies of a playbook that each have one mistake in a task of the five modules.
import { isMap, isPair, isScalar, isSeq, parseDocument, visit } from 'yaml';

const MODULES = ['etcdctl_member', 'cmsh_overlay', 'rsync_dir', 'systemd_check', 'wait_for_learner'];

/** The values that an author may confuse. The first pair that has a value decides. */
const CONFUSABLE = [
  ['{{ node }}', 'node002'],
  ['{{ site.overlay }}', '{{ site.learners_overlay }}'],
  ['{{ peer_url }}', '{{ site.client_urls[node] }}'],
  ['{{ spool }}', '{{ site.certificate_dir }}'],
  ['{{ copy }}', '{{ backup_dir }}'],
  ['learner', 'voter'],
  ['absent', 'voter'],
  ['inactive', 'active'],
  ['write', 'check'],
  ['etcd', 'kubelet'],
  [false, true],
];

const swapped = value => CONFUSABLE.find(pair => pair.includes(value))?.find(other => other !== value);

/** Drops the last character. In an expression it is that of the value, because lint would find a misspelt variable. */
function misspelt(value) {
  if (typeof value !== 'string') return undefined;
  const [, expression] = /^\{\{ (.*) \}\}$/.exec(value) ?? [];
  return expression ? `{{ (${expression})[:-1] }}` : value.slice(0, -1);
}

/** Yields the path of each scalar below a node. */
function* pathsBelow(node, path) {
  if (isScalar(node)) yield path;
  if (isSeq(node)) for (const [index, item] of node.items.entries()) yield* pathsBelow(item, [...path, index]);
  if (isMap(node)) for (const { key, value } of node.items) yield* pathsBelow(value, [...path, key.value]);
}

function tasksIn(document) {
  const tasks = [];
  visit(document, (_, node, ancestors) => {
    if (isPair(node) && MODULES.includes(node.key.value)) tasks.push(ancestors.at(-1));
  });
  return tasks;
}

export function* mistakesIn(text) {
  const original = parseDocument(text);
  for (const [index, task] of tasksIn(original).entries()) {
    for (const path of [...MODULES, 'delegate_to'].flatMap(key => [...pathsBelow(task.get(key, true), [key])])) {
      const mistake = (how, edit) => {
        const copy = original.clone();
        edit(tasksIn(copy)[index]);
        return { task: task.get('name'), what: `${path.join('.')} ${how}`, text: String(copy) };
      };
      yield mistake('dropped', copy => copy.deleteIn(path));
      const value = task.getIn(path);
      for (const [how, wrong] of Object.entries({ misspelt: misspelt(value), swapped: swapped(value) }))
        if (wrong !== undefined) yield mistake(how, copy => copy.setIn(path, wrong));
    }
  }
}
