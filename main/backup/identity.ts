// Tells whether two connections lead to the same servers.

export { matchServers } from './ownership/identity.ts';
export { readMongoIds, readRedisIds } from './ownership/read-servers.ts';
