// Splits text at the places where a line may be broken. A command is never broken, so that it can be pasted: if it is
// too long, the terminal wraps it, and still copies it as one line.

/** The programs with which the commands in quorate's messages begin. */
const PROGRAM =
  '(?:ssh|ssh-keygen|ssh-copy-id|scp|rsync|cmsh|cmha|module|etcdctl|etcdutl|kubectl|kubeadm|crictl|ctr|systemctl|journalctl' +
  '|openssl|rclone|age|age-keygen|apt-get|dnf|sudo|kill|ls|cat|rm|mv|cp|mkdir|chmod|chown|df|du|tar|nft|ip|ss|curl' +
  '|firewall-cmd|clush|ansible-[a-z]+|npm|/[\\w/-]+/(?:bin|sbin|scripts)/[\\w-]+)';
const COMMAND = 'runs?|plan|resume|undo|status|snapshots|inspect|inventory|report|doc|doctor|lint|test|new|lab|demo';
const COLOUR = '(?:\u001b\\[\\d*m)';
const QUOTED = `'[^']*'|"[^"]*"`;
const ARGUMENT = `(?:${QUOTED}|[^\\s'"])+`;
const VARIABLES = `(?:[A-Z_]{1,40}=${ARGUMENT} ){0,4}`;

/** A command of quorate can stand anywhere. It has up to three words, and then options with their values. */
const OWN_COMMAND = `${VARIABLES}quorate (?:${COMMAND})\\b(?: (?!-)${ARGUMENT}){0,2}(?: -${ARGUMENT}(?: (?!-)${ARGUMENT})?)*`;
/** Any other one begins a line or follows a colon, and reaches to the end of its sentence or clause. */
const OTHER_COMMAND = `(?<=(?:^ {0,40}|[:→>#] )${COLOUR}?)${VARIABLES}${PROGRAM} (?:${QUOTED}|(?![.,] |; (?!${PROGRAM} )).)*`;

const WORD = new RegExp(`(?:${COLOUR}|[(\`])?(?:${OWN_COMMAND}|${OTHER_COMMAND})[^ ]* *|[^ ]+ *| +`, 'g');

/** Returns the words of a line, each with the spaces after it. A command counts as one word. */
export function wordsOf(line: string): readonly string[] {
  return line.match(WORD) ?? [];
}
