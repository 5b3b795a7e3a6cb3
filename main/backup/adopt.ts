// Makes a set from a user's files: a dump of mongodump, RDB files or AOFs, also inside a tar archive.

export { importMongodumpJob } from './jobs/adopt/adopt-dump.ts';
export { importRdbJob } from './jobs/adopt/adopt-rdb.ts';
