export const hasTestName = (path: string): boolean => /\.test\.ya?ml$/.test(path);

const OWN_KEY = /(?:^(?:- | {2})?|^-? ?\{ ?|^-? ?\{.{0,999}, ?)(?:given|run|expect):/m;
const OF_PLAYS = /^(?:- | {2})(?:hosts|(?:\w+\.\w+\.)?import_playbook):/m;

/**
 * True if the content looks like tests, even if it is not valid YAML. The name is not enough, because other files can
 * end in .test.yml too.
 */
export function looksLikeTests(text: string): boolean {
  return OWN_KEY.test(text) && !OF_PLAYS.test(text);
}
