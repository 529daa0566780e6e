let listFormat: Intl.ListFormat | undefined;

/** Formats a list for a sentence, like `a, b and c`. */
export function joinWithAnd(items: readonly string[]): string {
  // The data of locales take 10 ms to load, which most commands never need.
  listFormat ??= new Intl.ListFormat('en-GB');
  return listFormat.format(items);
}
