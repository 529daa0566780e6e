import { VARIABLE_NAME } from '../../core/host.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { holdsExpression, type MapNode, type Node } from './document.ts';
import { type Parser, parseTemplate } from './parse-values.ts';

/**
 * Parses `environment`, which is a map of variables, a list of such maps, or an expression for either. Literal values
 * are checked here, and the rest when the task runs (`runner/tasks/environment.ts`).
 */
export function parseEnvironment(parser: Parser, node: Node, what: string): TypedTemplate | undefined {
  const invalid = (node.kind === 'list' ? node.items : [node]).filter(map => {
    if (map.kind === 'map') checkVariables(parser, map);
    return map.kind !== 'map' && !holdsExpression(map);
  });
  for (const map of invalid) parser.unusable(map, what, 'a map of variables', true);
  return invalid.length === 0 ? parseTemplate(parser, node) : undefined;
}

function checkVariables(parser: Parser, map: MapNode): void {
  for (const { key, keySpan, value } of map.entries) {
    if (!VARIABLE_NAME.test(key)) {
      const hint = 'use only letters, digits and _, and no digit first: a shell cannot export other names';
      parser.unsupported('invalid-value', keySpan, `\`${key}\` cannot be the name of a variable`, hint);
    }
    if (value.kind !== 'scalar') parser.unusable(value, `the variable \`${key}\``, 'a string', true);
    else if (typeof value.value === 'boolean' || value.value === null) {
      let word = 'False';
      if (value.value === null) word = 'None';
      else if (value.value) word = 'True';
      parser.warning(
        'invalid-value',
        value.span,
        `the command sees the string ${word} in \`${key}\`, as with Ansible`,
        {
          hint: 'put quotes around the word that is meant',
          isMinor: value.value !== null,
        },
      );
    }
  }
}
