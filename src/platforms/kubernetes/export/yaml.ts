// Writes an object as YAML that kubectl reads back exactly. Go's reader differs from the specification in many corners, so
// only text of a few simple forms is left unquoted. All other text is written as a string of JSON.

import { Document, Scalar, visit } from 'yaml';
import { escapeUnits } from '../../../core/visible.ts';

/** A word that begins with a letter cannot be a number or a time. */
const WORD = /^[A-Za-z][\w./-]*$/;
const KEYWORD = /^(y|yes|n|no|true|false|on|off|null)$/i;
/** Characters that YAML 1.1 forbids, or takes for line breaks, and that JSON does not escape. */
const NEEDS_ESCAPE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** True for lines of printable ASCII, such as a configuration file, if no white space is at an edge. */
const suitsBlock = (text: string): boolean => text.includes('\n') && !/[^\n -~]|^\s| \n| $|\n\n$/.test(text);

function styleOf(text: string, isKey: boolean): Scalar.Type {
  if (WORD.test(text) && !KEYWORD.test(text)) return Scalar.PLAIN;
  return !isKey && suitsBlock(text) ? Scalar.BLOCK_LITERAL : Scalar.QUOTE_DOUBLE;
}

export function yamlOf(body: unknown): string {
  const document = new Document(body, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(place, node) {
      if (typeof node.value === 'string') node.type = styleOf(node.value, place === 'key');
    },
  });
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }).replace(NEEDS_ESCAPE, escapeUnits);
}
