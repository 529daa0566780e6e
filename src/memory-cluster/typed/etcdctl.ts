// Simulates etcdctl as users type it. The model's basic etcdctl accepts only the long options that quorate uses, and
// prints JSON.
import { type Exit, lines } from '../commands/program.ts';

type Run = (words: readonly string[]) => Promise<Exit>;

interface ListedMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: true;
}

const VALUE_OPTIONS = /^--(?:endpoints|cacert|cert|key|write-out|peer-urls|command-timeout|dial-timeout)$/;

/**
 * Matches the etcdctl commands that make changes. The model prints nothing for them, since their real output is only a
 * confirmation.
 */
const CHANGES = /^(?:put|del|compact|defrag|move-leader|member (?:remove|promote|update)|alarm disarm|snapshot save)\b/;

const NEEDS_CONNECTION = /^(?:user|role|auth) /;

/** Runs a user's etcdctl command. Returns undefined if the model cannot produce the requested output format. */
export async function typedEtcdctl(
  typed: readonly string[],
  environment: Readonly<Record<string, string>>,
  run: Run,
): Promise<Exit | undefined> {
  const joined = typed.map(word => (word === '-w' ? '--write-out' : word));
  const words = joined.flatMap((word, i) => {
    if (VALUE_OPTIONS.test(joined[i - 1] ?? '')) return [];
    return VALUE_OPTIONS.test(word) ? [`${word}=${joined[i + 1]}`] : [word];
  });
  const optionValue = (name: string) => words.findLast(word => word.startsWith(`${name}=`))?.slice(name.length + 1);
  const format = optionValue('--write-out') ?? 'simple';
  const request = words.filter(word => !word.startsWith('-')).join(' ');
  const rest = words.filter(word => !/^--(?:cluster$|endpoints=|write-out=)/.test(word));
  let endpoints = optionValue('--endpoints') ?? environment.ETCDCTL_ENDPOINTS ?? 'http://127.0.0.1:2379';
  const askJson = (question: readonly string[]) => run([`--endpoints=${endpoints}`, '--write-out=json', ...question]);
  if (NEEDS_CONNECTION.test(request)) {
    // The model lacks most of these requests, but it knows whether they would reach a member.
    const reaching = await askJson(['member', 'list']);
    if (reaching.code !== 0) return reaching;
  }
  if (words.includes('--cluster')) {
    if (!request.startsWith('endpoint ')) return undefined;
    const listing = await askJson(['member', 'list']);
    if (listing.code !== 0) return listing;
    endpoints = membersIn(listing)
      .flatMap(({ clientURLs = [] }) => clientURLs)
      .join();
  }
  // The model does not return the ID of a new member.
  if (format === 'json') return request.startsWith('member add') ? undefined : await askJson(rest);
  if (format !== 'simple') return undefined;
  if (request === 'member list') {
    const exit = await askJson(rest);
    return exit.code === 0 ? { ...exit, stdout: lines(membersIn(exit).map(memberLine)) } : exit;
  }
  if (request === 'endpoint health') {
    const exit = await askJson(rest);
    const healthy: readonly { endpoint: string }[] = JSON.parse(exit.stdout || '[]');
    const texts = healthy.map(({ endpoint }) => `${endpoint} is healthy: successfully committed proposal: took = 2ms`);
    return { ...exit, stdout: lines(texts) };
  }
  const isKnown = CHANGES.test(request) || /^(?:get|version|member add|snapshot restore)\b/.test(request);
  return isKnown ? await run([`--endpoints=${endpoints}`, ...rest]) : undefined;
}

/** Parses a member list. IDs become hexadecimal strings, because they exceed the precision of numbers. */
function membersIn({ stdout }: Exit): readonly ListedMember[] {
  return JSON.parse(stdout.replace(/"ID":(\d+)/g, (_, id) => `"ID":"${BigInt(id).toString(16)}"`)).members;
}

function memberLine({ ID, name = '', peerURLs, clientURLs = [], isLearner }: ListedMember): string {
  return [ID, name === '' ? 'unstarted' : 'started', name, peerURLs, clientURLs, isLearner === true].join(', ');
}
