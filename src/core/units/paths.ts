/** True if a path is this folder, or lies below it. Both must be normalized, but the folder may end with a slash. */
export const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(folder.replace(/\/?$/, '/'));
