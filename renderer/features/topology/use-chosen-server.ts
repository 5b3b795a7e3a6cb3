// The server that the address names. The Overview and the topology both open its inspector in place.

import { type Address, formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { useRoute } from '../../route.ts';

export function useChosenServer({ redisNodes, mongoMembers }: FleetState) {
  const { parameters } = useRoute();
  const node = serverCalled(redisNodes, parameters['node']);
  return { node, member: node ? undefined : serverCalled(mongoMembers, parameters['member']) };
}

/** A link names a server by its key or by its address. */
function serverCalled<Row extends Address>(rows: Readonly<Record<string, Row>>, asked?: string): Row | undefined {
  if (asked === undefined) return undefined;
  return rows[asked] ?? Object.values(rows).find((row) => formatAddress(row) === asked);
}
