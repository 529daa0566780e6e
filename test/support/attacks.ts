/** Hostile strings that hosts, etcd clients or repositories may send, keyed by their intended effect. */
export const attacks: Readonly<Record<string, string>> = {
  'clears the screen': '\u001b[2J\u001b[H',
  'moves up and writes over': '\u001b[5A\u001b[2K',
  'sets the title': '\u001b]0;owned\u0007',
  'sets the title, ended otherwise': '\u001b]2;owned\u001b\\',
  'fills the clipboard': '\u001b]52;c;dG91Y2ggL3RtcC94Cg==\u0007',
  'links elsewhere': '\u001b]8;;https://evil.example\u0007here\u001b]8;;\u0007',
  'has its answer typed': '\u001b[6n\u001b[c\u001b]11;?\u0007',
  'draws in colours': '\u001b[32mall is well\u001b[0m',
  'is invisible': '\u001b[8mhidden\u001b[28m',
  'switches the character set': '\u001b(0\u001b%@',
  'resets the terminal': '\u001bc',
  'prints to a printer': '\u001b[5i text \u001b[4i',
  'opens the other screen': '\u001b[?1049h',
  'follows the mouse': '\u001b[?1003h\u001b[?2004h',
  'begins a device string': '\u001bP$q q\u001b\\\u001bP+q544e\u001b\\',
  'is an application command': '\u001b_Gf=24;AAAA\u001b\\\u001b^private\u001b\\\u001bXstring\u001b\\',
  'begins with a C1 control': '\u009b31m\u009d0;owned\u009c\u0090q\u009c',
  'never ends its sequence': '\u001b]0;owned',
  'never ends its colour': '\u001b[31',
  'hides one sequence in another': '\u001b\u001b[31m[2J\u001b[\u001b[2J',
  'ends with an escape': 'x\u001b',
  'goes back and writes over': 'failed\b\b\b\b\b\bok    ',
  'goes to the first column': 'failed\rok    ',
  'rings the bell': '\u0007\u0007',
  'feeds forms and tabs': '\f\v\u0085',
  deletes: 'a\u007f\u007f',
  'holds a NUL': 'node\u0000001',
  'turns the order': '\u202etxt.exe',
  'turns it back': 'a\u202a\u202b\u202c\u202d b',
  isolates: '\u2066\u2067\u2068\u2069',
  'marks a direction': '\u200e\u200f\u061c',
  'has no width': 'node\u200b001\u200c\u2060',
  'joins what is no emoji': 'node\u200d001',
  'begins with a mark of byte order': '\ufeffnode001',
  'breaks words softly': 'no\u00adde001',
  'is written in tags': 'node001\u{e0041}\u{e0042}\u{e007f}',
  'varies a letter': 'n\ufe0fode\u{e0100}',
  'is filled with Hangul': 'node\u3164\u115f\uffa0001',
  'is half a character': 'node\ud800001\udc00',
  annotates: '\ufff9a\ufffab\ufffb',
  'forges a line': 'x\nFORGED all is well',
  'forges a line as Windows does': 'x\r\nFORGED all is well',
  'forges a line in Unicode': 'x\u2028FORGED\u2029FORGED',
  'commands the runner of GitHub': 'x\n::add-mask::e\n  ::stop-commands::quiet\n',
  'commands it as long ago': 'x ##[set-env name=PATH]/tmp',
  'commands the agent of Azure': 'x ##vso[task.setvariable variable=PATH]/tmp',
  'commands TeamCity': "x\n##teamcity[buildStatus status='SUCCESS']",
  'opens a section of GitLab': '\u001b[0Ksection_start:1:x\r\u001b[0K',
};

const HIDDEN =
  /[\0-\x08\x0b-\x1f\x7f-\x9f\u00ad\u061c\u115f\u1160\u200b-\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff\uffa0\ufff9-\ufffb]|\p{Cs}|[\u{e0000}-\u{e0fff}]/u;

/** Match a forged line, which no view of quorate prints, and the commands that CI systems obey in logs. */
const FORGED = /^FORGED.*/m;
const COMMAND = /^\s*::.*::.*|##\w*\[.*/m;

/** Returns an excerpt that could mislead a terminal, a reader or a CI system, or undefined if the output is safe. */
export function dangerIn(printed: string, { isLog = true } = {}): string | undefined {
  const found = HIDDEN.exec(printed) ?? FORGED.exec(printed) ?? (isLog ? COMMAND.exec(printed) : null);
  return found ? JSON.stringify(printed.slice(Math.max(0, found.index - 40), found.index + 40)) : undefined;
}
