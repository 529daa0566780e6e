/** Maps literals from other languages to their spelling in expressions. */
const otherNames: Readonly<Record<string, string>> = {
  null: 'none',
  nil: 'none',
  True: 'true',
  yes: 'true',
  no: 'false',
};

/** Suggests the correct spelling for a literal from another language, such as `none` for `null`. */
export function knownReplacement(name: string): string | undefined {
  const here = Object.hasOwn(otherNames, name) ? otherNames[name] : undefined;
  return here === undefined ? undefined : `write \`${here}\``;
}

/** The hint for an undefined name that resembles no other, if there is no inventory. */
export const NAME_INVENTORY = 'if the inventory defines this variable, name the inventory with -i';
