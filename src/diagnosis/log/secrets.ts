// Hides secrets in the lines of files and logs that quorate quotes without knowing their format.

const NAME = '(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)';
/** A path or a truth value is no secret, and often the very mistake. */
const VALUE = String.raw`(?!["']?(?:/|true\b|false\b))\S.*`;

/** In each pattern, the first group is the text that stays. */
const SECRETS: readonly RegExp[] = [
  new RegExp(String.raw`((?<!\.)${NAME}[\w-]{0,30}["']?\s{0,3}[=:]\s{0,3})${VALUE}`, 'i'),
  new RegExp(String.raw`((?:^\s{0,20}|-)${NAME}\s{1,3}|\b(?:password|bearer|stats auth) )(?![-\\])${VALUE}`, 'i'),
  /(\/\/)[^\s/@]{1,200}(?=@)/g,
  /((?:--user[= ]|-u |_USER=)[^\s:]{1,100}:)\S+/g,
  /()(?=[A-Za-z+]{0,23}\d)[A-Za-z\d+]{24,}/g,
];

export const withoutSecrets = (line: string): string =>
  SECRETS.reduce((shown, secret) => shown.replace(secret, '$1…'), line);

/** True for a file that may hold nothing but a secret, so that no word in it gives that away. */
export const mayHoldSecret = (path: string): boolean => /pass|secret|token|cred|shadow|key\b/i.test(path);
