import { type Classifier, stops } from '../effects.ts';
import { isDynamic } from '../shell-words.ts';

/** The client and peer ports: etcd's defaults, and those that BCM has used since version 10. */
export const PORTS = [2379, 2380, 5001, 5002];

/** True if a word names one of etcd's ports, including within a list or a range. */
function namesPort(words: readonly string[]): boolean {
  return words
    .flatMap(word => word.split(/[,{}\s]+/))
    .some(word => {
      const [, from, to = from] = /^(\d+)(?:[:-](\d+))?(?:\/(?:tcp|udp))?$/.exec(word) ?? [];
      return PORTS.some(port => Number(from) <= port && port <= Number(to));
    });
}

/** Detects iptables rules that drop traffic on etcd's ports, or all traffic. */
export const iptables: Classifier = ({ args }) => {
  const text = ` ${args.join(' ')} `;
  if (/ (-L|-S|--list|--list-rules|-C|--check)[ \w]/.test(text) && !/ -[AIDRFXPZN] /.test(text)) return 'read-only';
  if (/ (-P|--policy) \w+ DROP /.test(text)) return stops;
  if (!/ (-A|-I|-R|--append|--insert|--replace) /.test(text) || !/ (DROP|REJECT) /.test(text)) return 'changes';
  const isAboutPorts = /port/.test(text);
  const isNarrow = isAboutPorts || / (-s|-d|-i|-p|-m|--source|--destination|--in-interface|--protocol) /.test(text);
  return namesPort(args) || !isNarrow || (isAboutPorts && args.some(isDynamic)) ? stops : 'changes';
};

/** Detects nft, ufw and firewall-cmd commands that block etcd's ports. */
export const firewall: Classifier = ({ program, args }) => {
  const text = args.join(' ');
  if (program === 'nft' && /^(-\w+ )*list /.test(text)) return 'read-only';
  const closes =
    { nft: /\b(drop|reject)\b/, ufw: /\b(deny|reject|limit)\b/ }[program] ?? /--remove-(port|service)|reject|drop/;
  const ports = args.flatMap(word => word.split(/[\s=]+/));
  return closes.test(text) && (namesPort(ports) || /etcd/.test(text)) ? stops : 'changes';
};
