import type { Hint } from '../../../core/diagnostic.ts';
import { Failure } from '../../../core/failure.ts';
import type { Procedure } from '../../../core/plan.ts';
import type { Json } from '../../../core/value.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import { namesNodes } from '../../schemas/param-schema.ts';
import type { Located } from '../../syntax/document.ts';
import { toJson } from '../../syntax/to-json.ts';
import type { ProcedureCall } from '../../syntax/tree.ts';
import { describe, fits, stringType, union } from '../../types/types.ts';
import type { Param } from '../checked-play.ts';
import { type Context, checkTemplate } from '../context.ts';
import { inputsOf, typedValue } from '../inputs.ts';
import { CLUSTER_PARAM, commonDeclarations } from './common-params.ts';

/**
 * Checks the `inputs` of a call against the procedure's params, as far as they are known before the run. Returns a
 * function that validates the actual values and fills in defaults when the call is reached.
 */
export function analyzeInputs(
  context: Context,
  call: ProcedureCall,
  procedure: Located<string>,
  params: readonly Param[],
): Procedure['params'] {
  const { analysis, names } = context;
  for (const input of call.inputs) checkInput(context, input, procedure.value, params);
  const given = new Map(call.inputs.map(({ key, template }) => [key, template]));
  for (const { name, description, default: fallback } of params) {
    if (fallback || given.has(name)) continue;
    const hint = `add it: \`inputs: { ${name}: … }\`${description === undefined ? '' : ` (${description})`}`;
    analysis.error('missing-input', procedure.span, `${procedure.value} needs the input \`${name}\``, { hint });
  }
  const common = commonDeclarations(analysis.files).map(({ key }) => key);
  const handedOn = params.map(({ name }) => name).filter(name => common.includes(name) && !given.has(name));
  names.noteUsed(handedOn);
  return {
    given,
    complete(values, ofCaller, inventory) {
      const inherited = Object.entries(ofCaller).filter(([name]) => handedOn.includes(name));
      const inputs = { source: { name: 'inputs', text: '' }, values: { ...Object.fromEntries(inherited), ...values } };
      const found = inputsOf({ params }, inputs, inventory);
      const [wrong] = found.diagnostics;
      if (!wrong) return Object.fromEntries(found.values);
      throw new Failure(wrong.code, `${procedure.value}: ${wrong.message}`, { span: procedure.span, note: wrong.hint });
    },
  };
}

function checkInput(
  context: Context,
  { key, keySpan, value, template }: ProcedureCall['inputs'][number],
  procedure: string,
  params: readonly Param[],
): void {
  const { analysis, names } = context;
  const param = params.find(({ name }) => name === key);
  if (!param || key === CLUSTER_PARAM) {
    checkTemplate(context, template);
    analysis.error('unknown-input', keySpan, `${procedure} has no input \`${key}\``, { hint: instead(key, params) });
  } else if (template.literal) {
    const fault = faultOfLiteral(param, toJson(value));
    if (fault !== undefined) analysis.error('invalid-input', value.span, `the input \`${key}\` ${fault}`);
  } else {
    const type = names.check(template);
    // As with `-e`, a string can name one node or several.
    if (fits(type, namesNodes(param.schema) ? union(param.type, stringType) : param.type)) return;
    const message = `the input \`${key}\` must be ${describe(param.type)}; this is ${describe(type)}`;
    analysis.error('type-mismatch', template.span, message);
  }
}

function faultOfLiteral(param: Param, value: Json): string | undefined {
  const typed = typedValue(param, value, { inventory: undefined });
  return 'fault' in typed ? typed.fault : undefined;
}

function instead(key: string, params: readonly Param[]): Hint {
  if (key === CLUSTER_PARAM)
    return `a run is about one etcd cluster: give the play \`common_params: [${key}]\`, and the run -e ${key}=NAME`;
  const known = params.map(({ name }) => name).filter(name => name !== CLUSTER_PARAM);
  return nearMiss(key, known) ?? `it takes ${known.join(', ')}`;
}
