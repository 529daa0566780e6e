/** Not in the bundle, because Node's own loader has to run the `import`: only it knows files that the bundle does not contain. */
export const importFile = (url: string): Promise<{ readonly default?: unknown }> => import(url);
