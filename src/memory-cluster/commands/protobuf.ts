// The two kinds of protobuf fields that etcd's files need.

function varint(value: number | bigint): readonly number[] {
  const bytes: number[] = [];
  let rest = BigInt(value);
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

export const numberField = (tag: number, value: number | bigint): Buffer => Buffer.from([tag << 3, ...varint(value)]);

export const bytesField = (tag: number, bytes: Buffer): Buffer =>
  Buffer.concat([Buffer.from([(tag << 3) | 2, ...varint(bytes.length)]), bytes]);
