import { parseRequests, trafficBetween } from '../../src/diagnosis/evidence/requests.ts';
import { parseHostLoad } from '../../src/diagnosis/evidence/workload.ts';
import { idOf } from './edits.ts';

const SERVICES = { Watch: 'Watch', Authenticate: 'Auth', MemberList: 'Cluster' };

/** Builds a page of metrics. A name with a space stands for the answers of one method with one code. */
const pageOf = counts =>
  Object.entries(counts)
    .map(([name, count]) => {
      const [method, code] = name.split(' ');
      if (!code) return `${name} ${count}`;
      const service = `etcdserverpb.${SERVICES[method] ?? 'KV'}`;
      return `grpc_server_handled_total{grpc_code="${code}",grpc_method="${method}",grpc_service="${service}",grpc_type="unary"} ${count}`;
    })
    .join('\n');

/** Adds two readings of the metrics of node003, three seconds apart, and the load that its host has printed. */
export const watched =
  (first, second, load = '') =>
  situation => {
    const traffic = trafficBetween(parseRequests(pageOf(first)), parseRequests(pageOf(second)), 3000);
    return { ...situation, workloads: new Map([[idOf('node003'), { traffic, host: parseHostLoad(load) }]]) };
  };
