// The two tables that cmsh prints. Blanks at the end of a line are left out.

export interface TableStyle {
  /** Print the header and the line of dashes. */
  readonly headers: boolean;
  /** Truncates list cells to this width, overriding each column's own. 0 disables this. */
  readonly cellWidth: number;
}

export interface Column {
  readonly header: string;
  /** The column's width in characters, or 0 to fit its longest cell. */
  readonly width: number;
}

/** Renders the Parameter/Value table of `show`, as in the vendor's article. */
export function parameterTable(rows: readonly (readonly [string, string])[], style: TableStyle): string {
  return columns([32, 48], ['Parameter', 'Value'], rows, style.headers);
}

export const cutCell = (cell: string, width: number): string =>
  cell.length > width ? `${cell.slice(0, Math.max(width - 1, 0))}+` : cell;

/** Renders one row per object. A cell that is wider than its column is cut and ends in `+`. */
export function listTable(header: readonly Column[], rows: readonly (readonly string[])[], style: TableStyle): string {
  const widths = header.map(({ header: label, width }, index) => {
    if (style.cellWidth > 0) return style.cellWidth;
    return width > 0 ? width : Math.max(label.length, ...rows.map(row => row[index]?.length ?? 0));
  });
  const cut = (row: readonly string[]): string[] => row.map((cell, index) => cutCell(cell, widths[index] ?? 0));
  return columns(widths, cut(header.map(column => column.header)), rows.map(cut), style.headers);
}

/**
 * Renders rows with their cells separated by `delimiter`, without headers. The delimiter `{}` selects JSON keyed by the
 * headers.
 */
export function delimitedList(
  header: readonly Column[],
  rows: readonly (readonly string[])[],
  delimiter: string,
): string {
  if (delimiter !== '{}') return rows.map(row => row.join(delimiter)).join('\n');
  const objects = rows.map(row => Object.fromEntries(header.map((column, index) => [column.header, row[index] ?? ''])));
  return JSON.stringify(objects, null, 2);
}

/**
 * Renders the error table that cmsh prints for an invalid commit. The manual shows it both with and without the column
 * `Code`.
 */
export function problemTable(problems: readonly { field: string; message: string }[], hasCodes = true): string {
  const rows = problems.map(({ field, message }) => [field, `${hasCodes ? '' : 'Error: '}${message}`]);
  if (!hasCodes) return columns([24, 48], ['Field', 'Message'], rows, true);
  return columns(
    [5, 24, 48],
    ['Code', 'Field', 'Message'],
    rows.map(row => ['1', ...row]),
    true,
  );
}

function columns(
  widths: readonly number[],
  header: readonly string[],
  rows: readonly (readonly string[])[],
  headers: boolean,
): string {
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, index) => cell.padEnd(widths[index] ?? 0))
      .join(' ')
      .trimEnd();
  const dashes = widths.map(width => '-'.repeat(width));
  return (headers ? [header, dashes, ...rows] : rows).map(line).join('\n');
}
