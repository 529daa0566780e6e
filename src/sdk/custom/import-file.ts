/**
 * This function stays outside the bundle, because only Node's own loader can import files that the bundle does not
 * contain.
 */
export const importFile = (url: string): Promise<Readonly<Record<string, unknown>>> => import(url);
