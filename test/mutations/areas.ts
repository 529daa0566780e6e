/** The parts of the source from which mutations are drawn. `nearby` has the beginnings of the paths of their own tests. */
export const AREAS = {
  guards: {
    count: 10,
    files: ['src/etcd/guards/*.ts', 'src/etcd/model/quorum-impact.ts'],
    nearby: ['test/etcd/guards'],
  },
  preconditions: { count: 7, files: ['src/etcd/model/preconditions/*.ts'], nearby: ['test/etcd/model'] },
  retention: {
    count: 4,
    files: ['src/modules/common/retention.ts', 'src/etcd/model/database/compare.ts'],
    nearby: ['test/etcd/model'],
  },
  restore: { count: 7, files: ['src/modules/etcd/restore/*.ts'], nearby: ['test/playbooks/restore-cluster'] },
  resume: { count: 6, files: ['src/runner/recovery/resume/*.ts'], nearby: ['test/runner/recovery'] },
  planner: { count: 6, files: ['src/diagnosis/plan/*.ts'], nearby: ['test/diagnosis'] },
  safety: {
    count: 14,
    files: ['src/runner/safety/**/*.ts'],
    nearby: [
      'test/runner/safety',
      'test/runner/recovery/recheck',
      'test/playbooks/proof/members',
      'test/playbooks/proof/life-cycle',
      'test/playbooks/proof/cost',
      'test/playbooks/proof/undo',
    ],
  },
  nodes: { count: 2, files: ['src/etcd/model/node-table.ts'], nearby: ['test/etcd/model/node-table'] },
  freshness: {
    count: 4,
    files: ['src/host/cache-rules.ts'],
    nearby: ['test/host/read-cache', 'test/runner/safety/hand-over'],
  },
};
