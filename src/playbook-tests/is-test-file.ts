export const hasTestName = (path: string): boolean => /\.test\.ya?ml$/.test(path);

const OWN_KEY = /(?:^(?:- | {2})?|^-? ?\{ ?|^-? ?\{.{0,999}, ?)(?:given|run|expect):/m;
const OF_PLAYS = /^(?:- | {2})(?:hosts|(?:\w+\.\w+\.)?import_playbook):/m;

/** Playbooks and the files of other programs can have such a name too, so the text decides. It need not be valid YAML. */
export function looksLikeTests(text: string): boolean {
  return OWN_KEY.test(text) && !OF_PLAYS.test(text);
}
