/** Formats a count with its noun: `1 voter`, `3 voters`. */
export function countOf(n: number, one: string, many = `${one}s`): string {
  return `${n} ${n === 1 ? one : many}`;
}
