// A member as people and commands name it.

import { formatAddress } from '../../../shared/address.ts';
import type { MongoMember } from '../../../shared/model/mongo.ts';
import type { MongoReading } from './mongo-access.ts';
import { appError } from '../../kit/app-error.ts';

export interface MemberName {
  readonly key: string;
  /** `host:port` */
  readonly label: string;
}

export function toMemberName({ key, host, port }: Pick<MongoMember, 'key' | 'host' | 'port'>): MemberName {
  return { key, label: formatAddress({ host, port }) };
}

/** A member by its key or by `host:port`. Throws `not_found` with the names there are. */
export function findMember({ members }: Pick<MongoReading, 'members'>, wanted: string): MongoMember {
  const member = members[wanted] ?? Object.values(members).find((other) => toMemberName(other).label === wanted);
  if (member) return member;
  throw appError('not_found', 'mongo.replica-set-no-member', {
    wanted,
    values: Object.values(members)
      .map((other) => toMemberName(other).label)
      .join(', '),
  });
}
