import type { ExaminedNode } from './check.ts';

/** More would bury the one that matters. */
const MOST_DIFFERENCES = 6;

/** In what a sick member differs from the healthy ones, where these agree with each other. */
export function differences(sick: ExaminedNode, healthy: readonly ExaminedNode[]): readonly string[] {
  const own = traitsOf(sick);
  const [first, ...others] = healthy.map(traitsOf);
  if (!first) return [];
  const where = healthy.map(({ name }) => name).join(', ');
  const lines = [...new Set([...own.keys(), ...first.keys()])].flatMap(name => {
    const [here, there] = [own.get(name), first.get(name)];
    if (here === there || others.some(other => other.get(name) !== there)) return [];
    if (there === undefined) return [`only ${sick.name} has ${name}: ${here}`];
    if (here === undefined) return [`${sick.name} lacks ${name}, unlike ${where}`];
    return [`${name}: ${here} on ${sick.name}, ${there} on ${where}`];
  });
  const more = lines.length - MOST_DIFFERENCES;
  return more > 0 ? [...lines.slice(0, MOST_DIFFERENCES), `${more} more differences`] : lines;
}

/** Paths often hold the name of the node or of the member. */
function traitsOf({ name, report }: ExaminedNode): ReadonlyMap<string, string> {
  const neutral = (text: string): string =>
    text.replaceAll(name, 'NAME').replaceAll(report.settings.get('name') || name, 'NAME');
  return new Map([...report.traits].map(([trait, value]) => [neutral(trait), neutral(value)]));
}
