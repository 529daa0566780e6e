/** Returns a shell expression for the ID of a process of the program, which is empty if none runs. */
export const firstPid = (program: string): string =>
  `$(grep -lsx ${program} /proc/[0-9]*/comm | head -n 1 | cut -d / -f 3)`;
