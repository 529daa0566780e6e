// The table of open questions in docs/reference/open-questions.md.
import { openQuestions } from '../src/lab/site/open-questions.ts';
import { markdownTable } from './markdown-table.ts';

function openQuestionsTable(): string {
  const rows = openQuestions.flatMap(({ question, releases, usual, answers }) => [
    [question, releases.join(', '), usual, ''],
    ...Object.entries(answers).map(([trait, answer]) => ['', '', answer, `\`${trait}\``]),
  ]);
  return markdownTable(['question', 'open for BCM', 'answer', 'trait'], rows);
}

export const withOpenQuestions = (page: string): string =>
  page.replace(/^\| question \|.*\n(?:\|.*\n)*/m, openQuestionsTable);
