import { expect, it } from 'vitest';
import { delimitedList, listTable, parameterTable, problemTable } from '../../../../src/lab/standin/cmsh/tables.ts';

const plain = { headers: true, cellWidth: 0 };
const columns = [
  { header: 'Name (key)', width: 12 },
  { header: 'Nodes', width: 0 },
];
const rows = [
  ['kube-default-etcd', 'node001,node002'],
  ['b', ''],
];

it('the simulated cmsh shows parameters as the article does', () => {
  expect(
    parameterTable(
      [
        ['Name', 'kube-default-etcd'],
        ['Revision', ''],
      ],
      plain,
    ),
  ).toBe(
    `Parameter                        Value
-------------------------------- ------------------------------------------------
Name                             kube-default-etcd
Revision`,
  );
});

it('the simulated cmsh does not truncate the values of parameters', () => {
  const long = 'x'.repeat(60);
  expect(parameterTable([['Nodes', long]], { headers: false, cellWidth: 10 })).toBe(`${'Nodes'.padEnd(32)} ${long}`);
});

it('the simulated cmsh truncates a wide list cell with a plus sign', () => {
  expect(listTable(columns, rows, plain)).toBe(
    `Name (key)   Nodes
------------ ---------------
kube-defaul+ node001,node002
b`,
  );
});

it('the simulated cmsh truncates every column at the width that a fault sets', () => {
  expect(listTable(columns, rows, { headers: false, cellWidth: 6 })).toBe('kube-+ node0+\nb');
});

it('the simulated cmsh prints a list with a delimiter, or as JSON', () => {
  expect(delimitedList(columns, rows, '|')).toBe('kube-default-etcd|node001,node002\nb|');
  expect(JSON.parse(delimitedList(columns, rows, '{}'))).toEqual([
    { 'Name (key)': 'kube-default-etcd', Nodes: 'node001,node002' },
    { 'Name (key)': 'b', Nodes: '' },
  ]);
});

it('the simulated cmsh prints the validation errors of a commit', () => {
  expect(problemTable([{ field: 'priority', message: 'too high' }])).toBe(
    `Code  Field                    Message
----- ------------------------ ------------------------------------------------
1     priority                 too high`,
  );
});
