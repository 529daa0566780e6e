import { Fault } from './fault.ts';

/** Longest text or list that one operator or filter makes, in characters or items. */
export const MAX_LENGTH = 1_000_000;

/** The longest string that a filter may make of this one. The output of a command can be longer than `MAX_LENGTH`. */
export const longestFrom = (text: string): number => text.length + MAX_LENGTH;

export const textTooLong = (): Fault => new Fault(`the text would have more than ${MAX_LENGTH} characters`);

export const listTooLong = (most = MAX_LENGTH): Fault => new Fault(`the list would have more than ${most} items`);
