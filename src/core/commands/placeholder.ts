export const PLACEHOLDER = '…';

/** Returns the value of `-e` with which a suggested command names an input whose value is not shown. */
export const withPlaceholder = (name: string): string => `${name}=${PLACEHOLDER}`;

/** True for such a value of `-e` if the user has left it as it was printed. */
export const isPlaceholder = (word: string): boolean => word === withPlaceholder(word.replace(/=.*/s, ''));

/** Removes these options from a suggested command. */
export const withoutPlaceholders = (command: string): string => command.replaceAll(/ -e '[^' ]+=…'/g, '');

/** Among the inputs of an event, this stands for a value that is not secret, and that the journal lacks all the same. */
export const NOT_KEPT = '(not kept; declare it in `params` to keep it)';
