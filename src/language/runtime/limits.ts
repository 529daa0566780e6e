import { OperandError } from './operand-error.ts';

/** The maximum length of a string or list that one operator or filter may produce, in characters or items. */
export const MAX_LENGTH = 1_000_000;

/**
 * Returns the length limit for a string that a filter derives from `text`. It is relative to the input, because command
 * output can already exceed `MAX_LENGTH`.
 */
export const longestFrom = (text: string): number => text.length + MAX_LENGTH;

export const textTooLong = (): OperandError =>
  new OperandError(`the string would have more than ${MAX_LENGTH} characters`);

export const listTooLong = (most = MAX_LENGTH): OperandError =>
  new OperandError(`the list would have more than ${most} items`);
