// Reads the properties of a cmsh object with `get`. Several reads share one process, and are separated by `get name`,
// whose output is known. If that is ambiguous, as when a node has the same name as the overlay, each property is read
// by its own process.

import { cleanLines } from './output.ts';
import { command, useCommand } from './script.ts';

/**
 * Locates a cmsh object: the commands that enter it, and its name as `get name` prints it (`get hostname` for a
 * device), ignoring case.
 */
export interface ObjectPath {
  readonly enter: readonly string[];
  readonly name: string;
  readonly nameProperty: 'name' | 'hostname';
}

/** Maps each property to the output lines of its value. */
export type Values = ReadonlyMap<string, readonly string[]>;

export function overlayPath(name: string): ObjectPath {
  return { enter: ['configurationoverlay', command(['use', name])], name, nameProperty: 'name' };
}

export function rolePath(overlay: string, role: string): ObjectPath {
  return { enter: [...overlayPath(overlay).enter, 'roles', command(['use', role])], name: role, nameProperty: 'name' };
}

export function devicePath(name: string): ObjectPath {
  return { enter: ['device', command(['use', name])], name, nameProperty: 'hostname' };
}

export function categoryPath(name: string): ObjectPath {
  return { enter: ['category', useCommand(name)], name, nameProperty: 'name' };
}

/** Commands that read all `properties` in one process; `parseTogether` reads the answer. */
export function readTogether({ enter, nameProperty }: ObjectPath, properties: readonly string[]): string[] {
  const mark = command(['get', nameProperty]);
  return [...enter, mark, ...properties.flatMap(property => [command(['get', property]), mark])];
}

/**
 * Parses the output of `readTogether`. Returns undefined if the lines can't be assigned to the properties
 * unambiguously.
 */
export function parseTogether({ name }: ObjectPath, properties: readonly string[], stdout: string): Values | undefined {
  const lines = cleanLines(stdout);
  const marks = lines.flatMap((line, index) => (line.toLowerCase() === name.toLowerCase() ? [index] : []));
  if (marks.length !== properties.length + 1 || marks[0] !== 0 || marks.at(-1) !== lines.length - 1) return undefined;
  return new Map(
    properties.map((property, index) => [property, lines.slice((marks[index] ?? 0) + 1, marks[index + 1])]),
  );
}

/**
 * Parses the output of `readTogether` if further commands have followed it, and returns their output as `rest`.
 * Returns undefined if the two can't be told apart.
 */
export function parseWithRest(
  path: ObjectPath,
  properties: readonly string[],
  stdout: string,
): { readonly values: Values; readonly rest: string } | undefined {
  const lines = cleanLines(stdout);
  const end = lines.findLastIndex(line => line.toLowerCase() === path.name.toLowerCase()) + 1;
  const values = parseTogether(path, properties, lines.slice(0, end).join('\n'));
  return values && { values, rest: lines.slice(end).join('\n') };
}

/** Commands that read one property; all lines of the answer (`cleanLines`) are its value. */
export function readOne({ enter }: ObjectPath, property: string): string[] {
  return [...enter, command(['get', property])];
}
