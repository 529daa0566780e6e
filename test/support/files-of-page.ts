/** Returns the files that a page of the manual shows: its blocks of code that begin with a path in a comment. */
export function filesOfPage(page: string): Readonly<Record<string, string>> {
  const blocks = page.matchAll(/^```\w+\n((?:\/\/|#) (\S+\.\w+)\n.*?)^```/gms);
  return Object.fromEntries(blocks.map(([, text = '', path = '']) => [path, text]));
}
