import type { Classifier, Effect, MembershipEffect } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { isDynamic } from '../shell-words.ts';

const OPTIONS = '--kube-cluster: -h --help';

/** Analyses BCM's tool for managing etcd members: `cm-etcd-manage --kube-cluster NAME VERB NODE`. */
export const etcdManage: Classifier = ({ args }) => {
  const [verb, node] = readOptions(args, OPTIONS, 'anywhere').operands;
  const change = (name: MembershipEffect['change']): readonly Effect[] => [
    {
      kind: 'membership',
      change: name,
      member: node === undefined || isDynamic(node) ? {} : { name: node },
      access: {},
    },
  ];
  switch (verb) {
    case undefined:
    case 'status':
      return 'read-only';
    case 'backup':
      return 'changes';
    case 'add':
      return change('add-voter');
    case 'add-learner':
    case 'promote':
    case 'remove':
      return change(verb);
    case 'restore':
      return [{ kind: 'service', effect: 'restore', hosts: readHosts(node === undefined ? [] : [node]) }];
    default:
      return undefined;
  }
};

/** Analyses the tool that updates the Kubernetes control plane. Its updates are safe to repeat. */
export const kubeadmManage: Classifier = ({ args }) => {
  const [verb] = readOptions(args, OPTIONS, 'anywhere').operands;
  if (verb === undefined || verb === 'status') return 'read-only';
  return /^update_(configmap|apiserver)$/.test(verb) ? 'harmless' : 'changes';
};
