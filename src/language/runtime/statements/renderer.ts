import type { Scope } from '../../../core/template.ts';
import type { Value } from '../../../core/value.ts';
import type { Body, ParsedTemplate } from '../../syntax/expressions/statements/syntax.ts';
import type { BoundArguments, CompileTemplate } from '../call.ts';
import { changingMethods } from '../methods/changes.ts';
import { Frame } from './frame.ts';
import { DependsOnUnknown, type Write, Writer } from './write-statements.ts';

interface Compiled {
  readonly writer: Writer;
  readonly write: Write;
  readonly blocks: readonly (readonly [name: string, write: Write])[];
}

/** A template, ready to be rendered. */
export class Renderer {
  readonly #template: ParsedTemplate;
  readonly #compile: CompileTemplate;
  readonly #others = new Map<ParsedTemplate, Renderer>();
  readonly #changesValues: boolean;
  #compiled: Compiled | undefined;

  constructor(template: ParsedTemplate, compile: CompileTemplate) {
    this.#template = template;
    this.#compile = compile;
    this.#changesValues = changingMethods.some(({ name }) => template.words.has(name));
  }

  /** Renders the template, or returns the unknown value it depends on. */
  render(names: Scope): Value {
    const frame = Frame.of(names, this.#changesValues);
    const { extended } = this.#template;
    const { write, blocks } = this.#ready();
    try {
      if (!extended) return write(frame);
      for (const [name, block] of blocks) frame.replaceBlock(name, block);
      write(frame);
      return this.#other(extended).render(frame);
    } catch (error) {
      if (error instanceof DependsOnUnknown) return error.on;
      throw error;
    }
  }

  /** Calls one of the template's macros. Throws `Fault` or `Failure`. */
  call(macro: string, frame: Frame, args: BoundArguments): Value {
    return this.#ready().writer.call(macro, this.#written(frame), args);
  }

  /** Returns the variables that the template sets at its top level. */
  values(frame: Frame): ReadonlyMap<string, Value> {
    return this.#written(frame).values();
  }

  /** Returns the cached renderer for a template that this one includes, imports or extends. */
  #other(template: ParsedTemplate): Renderer {
    return this.#others.getOrInsertComputed(template, () => new Renderer(template, this.#compile));
  }

  #written(frame: Frame): Frame {
    const inner = Frame.of(frame, this.#changesValues);
    this.#ready().write(inner);
    return inner;
  }

  /** Compiles the template on first use, because lint renders few of the templates that it reads. */
  #ready(): Compiled {
    if (this.#compiled) return this.#compiled;
    const { body, extended } = this.#template;
    const writer = new Writer(this.#template, other => this.#other(other), this.#compile);
    this.#compiled = {
      writer,
      write: writer.body(extended ? body.filter(({ kind }) => kind !== 'block') : body),
      blocks: blocksIn(body).map(({ name, body: lines }) => [name, writer.body(lines)] as const),
    };
    return this.#compiled;
  }
}

/** Returns the top-level `block` statements of a template. */
const blocksIn = (body: Body) => body.filter(statement => statement.kind === 'block');
