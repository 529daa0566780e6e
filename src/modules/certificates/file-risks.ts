import { etcdFileRisk, type Risk } from '../../core/guard.ts';

/** Returns one risk for each host on which files change that etcd or its clients read. */
export const risksOfFiles = (files: readonly { readonly host: string; readonly path: string }[]): readonly Risk[] =>
  [...Map.groupBy(files, ({ host }) => host)].map(([host, own]) =>
    etcdFileRisk(
      host,
      own.map(({ path }) => path),
    ),
  );
