import { CST, Lexer } from 'yaml';

interface YamlToken {
  /** The type is `scalar` for the text of a plain or a block scalar. */
  readonly type: CST.TokenType | null;
  readonly text: string;
  readonly at: number;
}

/** Yields the tokens of the YAML lexer with their offsets. `flow-error-end` has no text in the file. */
export function* yamlTokens(yaml: string): Generator<YamlToken> {
  let at = 0;
  let isScalar = false;
  for (const token of new Lexer().lex(yaml)) {
    // The token after a scalar marker is the scalar's text, whatever it starts with.
    const type: CST.TokenType | null = isScalar ? 'scalar' : CST.tokenType(token);
    isScalar = !isScalar && type === 'scalar';
    if (isScalar || type === 'doc-mode') continue;
    const text = type === 'flow-error-end' ? '' : token;
    yield { type, text, at };
    at += text.length;
  }
}
