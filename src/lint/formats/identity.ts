/** Returns a function that appends `-2`, `-3` … to names that it has seen: GitLab shows only one entry per name. */
export function uniqueNames(): (name: string) => string {
  const seen = new Map<string, number>();
  return name => {
    const count = (seen.get(name) ?? 0) + 1;
    seen.set(name, count);
    return count === 1 ? name : `${name}-${count}`;
  };
}
