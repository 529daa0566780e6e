/** The exit codes of all commands. */
export const exit = {
  done: 0,
  defect: 1,
  usage: 2,
  invalid: 3,
  failed: 4,
  unreachable: 5,
  refused: 6,
  locked: 7,
  interrupted: 130,
} as const;
