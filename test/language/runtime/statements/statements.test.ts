import { describe, expect, test } from 'vitest';
import { Failure } from '../../../../src/core/failure.ts';
import { Unknown, type Value } from '../../../../src/core/value.ts';
import { compileTemplate } from '../../../../src/language/templates/template-text.ts';
import { integerType, listOf, recordOf, stringType } from '../../../../src/language/types/types.ts';
import { findingsIn, markSpan, scopeOf, typesOf } from '../../../support/expression.ts';
import { rows } from './rows.ts';

const variables: Readonly<Record<string, Value>> = {
  n: 3,
  s: 'x',
  l: [1, 'a'],
  m: { a: 1, b: 2 },
  none_: null,
  yes: true,
  empty: '',
  later: new Unknown('the result of 6.2'),
};
const ansible = { trimBlocks: true, lstripBlocks: false };

function compiled(text: string, whiteSpace = ansible) {
  return compileTemplate({ name: 't.j2', text }, { whiteSpace });
}

function rendered(text: string, whiteSpace = ansible): Value | undefined {
  return compiled(text, whiteSpace).value?.render(scopeOf(variables));
}

describe('a template', () => {
  test.each(rows)('%j renders as expected', (text, wanted) => {
    expect(compiled(text).diagnostics).toEqual([]);
    expect(rendered(text)).toBe(wanted);
  });

  test.each([
    ['a\n  {% if true %}\n  b\n  {% endif %}\nc', 'a\n  b\nc'],
    ['  {# c #}\n  {{ n }}', '  3'],
    ['a {% if true %}b{% endif %}', 'a b'],
    ['a\n  {%+ if true %}b{% endif %}', 'a\n  b'],
    ['  {% raw %}\n a\n  {% endraw %}\nb', '\n a\nb'],
  ])('%j renders as expected with lstrip_blocks', (text, wanted) => {
    expect(rendered(text, { trimBlocks: true, lstripBlocks: true })).toBe(wanted);
  });

  test('keeps the newline after a statement without trim_blocks', () => {
    expect(rendered('{% if true %}\na\n{% endif %}\nb', { trimBlocks: false, lstripBlocks: false })).toBe('\na\n\nb');
  });
});

/** Templates that other templates include or import. */
const files: Readonly<Record<string, string>> = {
  'plain.j2': 'n={{ n }}',
  'macros.j2': '{% set port = 80 %}{% macro url(h, p=port) %}{{ h }}:{{ p }}{% endmacro %}',
  'base.j2': '<{% block title %}none{% endblock %}|{% block body %}{{ n }}{% endblock %}>',
  'broken.j2': '{{ n + }}',
};

describe('a template with custom delimiters', () => {
  const go = { variable_start_string: '[[', variable_end_string: ']]' };
  test.each([
    ['{{ .Values.port }} [[ n ]]', go, '{{ .Values.port }} 3'],
    ['{{{ [[ "]]" ~ l[0] ]]', go, '{{{ ]]1'],
    ['[[ l[0] ]]}}', go, '1}}'],
    ['<% if n == 3 %>{% a %}<% endif %>', { block_start_string: '<%', block_end_string: '%>' }, '{% a %}'],
    ['a[# b #]c {# d #}', { comment_start_string: '[#', comment_end_string: '#]' }, 'ac {# d #}'],
    ['<% raw %><% if %>{{ a }}<% endraw %>', { block_start_string: '<%', block_end_string: '%>' }, '<% if %>{{ a }}'],
    ['{{ n }}', {}, '3'],
  ])('%j renders as expected', (text, markers, wanted) => {
    const { value, diagnostics } = compileTemplate({ name: 't.j2', text }, { whiteSpace: ansible, markers });
    expect(diagnostics).toEqual([]);
    expect(value?.render(scopeOf(variables))).toBe(wanted);
  });

  test('keeps the source positions of its variables', () => {
    const text = '{{ go }} [[ nowhere ]]';
    const { value } = compileTemplate({ name: 't.j2', text }, { whiteSpace: ansible, markers: go });
    const [use] = value?.uses() ?? [];
    expect(text.slice(use?.span.start, use?.span.end)).toBe('nowhere');
  });
});

describe('included and imported templates', () => {
  const compiledWithFiles = (text: string) =>
    compileTemplate(
      { name: 't.j2', text },
      {
        whiteSpace: ansible,
        find: name => (Object.hasOwn(files, name) ? { name, text: files[name] ?? '' } : undefined),
      },
    );

  test.each([
    ["a{% include 'plain.j2' %}b", 'an=3b'],
    ["{% set n = 4 %}{% include 'plain.j2' with context %}", 'n=4'],
    ["a{% include 'gone.j2' ignore missing %}b", 'ab'],
    ["{% for one in ['plain', 'gone'] %}{% include one ~ '.j2' ignore missing %}{% endfor %}", 'n=3'],
    ["{% import 'macros.j2' as m %}{{ m.url('a') }} {{ m.port }}", 'a:80 80'],
    ["{% from 'macros.j2' import url as u, port %}{{ u('a', 1) }} {{ u('b') }} {{ port }}", 'a:1 b:80 80'],
    ["{% extends 'base.j2' %}{% block title %}{{ s }}{% endblock %}", '<x|3>'],
  ])('%s renders as expected', (text, wanted) => {
    const { value, diagnostics } = compiledWithFiles(text);
    expect(diagnostics).toEqual([]);
    expect(value?.render(scopeOf(variables))).toBe(wanted);
  });

  test.each([
    ['gone', 'there is no template gone.j2 that can be read'],
    ['broken', 'a value is missing at the end of the expression'],
  ])('with a computed name report their error at render time: %s', (name, message) => {
    const { value } = compiledWithFiles(`{% include '${name}' ~ '.j2' %}`);
    expect(() => value?.render(scopeOf(variables))).toThrow(message);
  });

  test('report their errors with their own file name', () => {
    const { diagnostics } = compiledWithFiles("{% include 'broken.j2' %}");
    expect(diagnostics.map(found => [found.message, found.span?.source.name])).toEqual([
      ['a value is missing at the end of the expression', 'broken.j2'],
    ]);
    const { value } = compiledWithFiles("{% include 'plain.j2' %}");
    expect(value?.check(typesOf({})).diagnostics.map(found => found.span?.source.name)).toEqual(['plain.j2']);
  });
});

describe('a syntax error in a template has a position and a reason', () => {
  test.each([
    ['a\n«{% if n %}»b', '`if` is never ended', 'end it with {% endif %}'],
    ['{% if «%}»b{% endif %}', 'an expression is missing'],
    ['{% if n %}{% for x in l %}{% «endif» %}', '`endif` ends nothing', 'here {% endfor %} is waited for'],
    ['{% «endif» %}', '`endif` ends nothing that was begun'],
    ['{% if n %}{% «endfor» %}', '`endfor` ends nothing', 'here {% endif %} is waited for'],
    ['{% for x l «%}»{% endfor %}', '`in` and what to go through are missing'],
    ['{% for «loop» in l %}{% endfor %}', '`loop` cannot be set'],
    ['{% for «3» in l %}{% endfor %}', 'the name of the item is missing'],
    ['{% set «3» = 1 %}', 'the name to set is missing'],
    ['{% set a «1» %}', '`=` is missing'],
    ['{% set «m.a» = 1 %}', 'a part of `m` cannot be set', 'namespace(a=…)'],
    ['{% macro m1«%}»{% endmacro %}', 'the parameters of the macro stand in parentheses', '{% macro m1() %}'],
    ['{% macro m1(a, «a») %}{% endmacro %}', 'the parameter `a` stands there twice'],
    ['{% include «"x"» %}', 'there is no template x'],
    ['{% extends «n» %}', 'which template it is must be written out'],
    ['{% «break» %}', '`break` stands in no loop'],
    ['{% «trans» %}', 'there is no statement `trans`', 'write the text itself'],
    ['{% «fro» x %}', 'there is no statement `fro`', 'there are if, for, set'],
    ['{% «%}»', 'the word that a statement begins with is missing'],
    ['{% «else» %}', '`else` ends nothing that was begun'],
    ['«{% raw %}»a', '`raw` is never ended', 'end it with {% endraw %}'],
    ['a «{#» b', 'the comment `{#` is never closed'],
    ['a «{%» if', '`{%` is never closed', 'close it with `%}`'],
    ['{{ n | «upperr» }}', 'there is no filter `upperr`'],
    ['{{ «nope»() }}', 'there is no function `nope`'],
    ['{% macro m1(a) %}{{ a }}{% endmacro %}{{ m1(1, «2») }}', '`m1` takes one argument'],
  ])('%s', (withMark, message, hint?: string) => {
    const text = withMark.replace(/[«»]/g, '');
    const [found] = findingsIn(compiled(text));
    expect(found?.message).toContain(message);
    if (hint !== undefined) expect(found?.hint).toContain(hint);
    expect(markSpan(text, found?.span)).toBe(withMark);
  });

  test('nesting is bounded', () => {
    const deep = `${'{% if n %}'.repeat(60)}${'{% endif %}'.repeat(60)}`;
    expect(compiled(deep).diagnostics[0]?.message).toBe('the template is nested more than 50 deep');
  });
});

describe('a rendering error has a position and a reason', () => {
  test.each([
    ['a\n{{ «missing» }}', '`missing` is not defined'],
    ['{% if «missing» %}{% endif %}', '`missing` is not defined'],
    ['{% for x in «n» %}{% endfor %}', 'a loop goes through a list or a map, not an integer'],
    ['{% macro m1(a) %}{{ «a» }}{% endmacro %}{{ m1() }}', '`a` is not defined'],
    ['{% for a, b in «[[1]]» %}{% endfor %}', '2 names are set by a list of as many, not by a list of 1'],
    ['{% set a, b = «n» %}', '2 names are set by a list of as many, not by an integer'],
    ['{% macro r(x) %}{{ «r(x)» }}{% endmacro %}{{ r(1) }}', 'the macros call each other more than 50 deep'],
    ['{% for x in [1] %}{% set y = x %}{% endfor %}{{ «y» }}', '`y` is not defined'],
    ['{% macro m1(a) %}{{ «a» }}{% endmacro %}{{ m1(missing) }}', '`a` is not defined'],
  ])('%s', (withMark, message) => {
    const text = withMark.replace(/[«»]/g, '');
    const { value } = compiled(text);
    try {
      value?.render(scopeOf(variables));
      expect.unreachable();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      expect(error.message).toBe(message);
      expect(error.span?.source.name).toBe('t.j2');
      expect(markSpan(text, error.span)).toBe(withMark);
    }
  });

  test.each([
    ['{% for a in range(1000) %}{% for b in range(1000) %}{% endfor %}{% endfor %}', 'more than 100000 rounds'],
    ["{% for a in range(1000) %}{{ 'abcdefghij' * 1000 }}{% endfor %}", 'becomes longer than 1000000 characters'],
    [`{% for a in range(20000) %}${'x'.repeat(60)}{% endfor %}`, 'becomes longer than 1000000 characters'],
  ])('a limit stops %s', (text, message) => {
    expect(() => rendered(text)).toThrow(Failure);
    expect(() => rendered(text)).toThrow(message);
  });
});

describe('an unknown value in a template', () => {
  test.each([
    'a {{ later }}',
    '{{ [later] }}',
    '{% if later %}a{% endif %}',
    '{% for x in later %}a{% endfor %}',
    '{% for x in [later] %}{{ x }}{% endfor %}',
    '{% set a = later %}{{ a }}',
    '{% set a, b = later %}',
    '{% macro m1(a) %}{{ a }}{% endmacro %}{{ m1(later) }}',
    '{% filter upper %}{{ later }}{% endfilter %}',
  ])('makes the whole result unknown: %s', text => {
    const value = rendered(text);
    expect(value instanceof Unknown && value.dependsOn).toBe('the result of 6.2');
  });

  test.each([
    ['{% if false and later %}a{% else %}b{% endif %}', 'b'],
    ['{% for x in [later, 1] %}{{ loop.index }}{% endfor %}', '12'],
    ['{% set a = later %}c', 'c'],
  ])('has no effect if the output does not depend on it: %s', (text, wanted) => {
    expect(rendered(text)).toBe(wanted);
  });
});

describe('the static check of a template', () => {
  const types = typesOf({
    n: integerType,
    s: stringType,
    cfg: recordOf({ port: integerType }),
    members: listOf(recordOf({ name: stringType, lag: integerType })),
  });

  test.each([
    '{{ cfg.port + 1 }}',
    '{% for m in members %}{{ m.name | upper }}{{ loop.index + 1 }}{% endfor %}',
    '{% if tls is defined %}{{ tls }}{% elif n %}{{ n }}{% endif %}',
    '{% if cfg.tls is defined %}{{ cfg.tls }}{% endif %}',
    '{% set x = 1 %}{{ x + 1 }}',
    '{% if n %}{% set x = 1 %}{% else %}{% set x = 2 %}{% endif %}{{ x + 1 }}',
    '{% if n %}{% set x = 1 %}{% endif %}{{ x.y }}',
    '{% for k, v in [[1, 2]] %}{{ k + v }}{% endfor %}',
    '{% macro m1(a) %}{{ a.x }}{{ later_set }}{% endmacro %}{% set later_set = 1 %}{{ m1(1) | upper }}',
    '{% set ns = namespace(a=1) %}{% set ns.b = 2 %}{{ ns.b }}',
  ])('accepts %s', text => {
    expect(compiled(text).value?.check(types).diagnostics).toEqual([]);
  });

  test.each([
    ['{{ «nn» }}', '`nn` is not defined', 'did you mean `n`?'],
    ['{{ cfg.«prt» }}', 'a map with port has no `prt`', 'did you mean `port`?'],
    ['{% for m in members %}{{ m.«nme» }}{% endfor %}', 'has no `nme`', 'did you mean `name`?'],
    ['{% for m in members %}{{ loop.«indx» }}{% endfor %}', 'has no `indx`', 'did you mean `index`?'],
    ['{% for m in members %}{% endfor %}{{ «m» }}', '`m` is not defined'],
    ['{% set x = {} %}{{ x | «upper» }}', '`upper` wants a string, not a map'],
    ['{% if «s + 1» %}{% endif %}', '`+` cannot take a string and an integer'],
    ['{% if n %}{% elif «nope» %}{% endif %}', '`nope` is not defined'],
    ['{% with a = «nope» %}{% endwith %}', '`nope` is not defined'],
    ['{% macro m1(a) %}{{ «nope» }}{% endmacro %}', '`nope` is not defined'],
    ['{% macro m1(a=«nope») %}{% endmacro %}', '`nope` is not defined'],
    ['{% set t | replace(«nope», 1) %}{% endset %}', '`nope` is not defined'],
  ])('reports %s', (withMark, message, hint?: string) => {
    const text = withMark.replace(/[«»]/g, '');
    const [found] = compiled(text).value?.check(types).diagnostics ?? [];
    expect(found?.message).toContain(message);
    if (hint !== undefined) expect(found?.hint).toBe(hint);
    expect(markSpan(text, found?.span)).toBe(withMark);
  });

  test('lists only the variables that the template does not set itself', () => {
    const text = '{% set a = n %}{% for x in l %}{{ x }}{{ a }}{{ s }}{% endfor %}{{ b if b is defined }}';
    expect(
      compiled(text)
        .value?.uses()
        .map(use => [use.name, use.tolerant]),
    ).toEqual([
      ['n', false],
      ['l', false],
      ['s', false],
      ['b', true],
      ['b', true],
    ]);
  });
});
