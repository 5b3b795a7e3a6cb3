// Chooses the mongod of a lab. A new lab gets MongoDB 8.0. Saved data gets the release series that wrote it, because mongod refuses
// the files of any series but its own and the previous major release.

import { AppError } from '../../../shared/errors.ts';
import { appError } from '../../kit/app-error.ts';
import { labWords } from '../lab-words.ts';
import { fetchFromCondaForge, isInReleaseSeries, LAB_MONGODB_PACKAGE } from './program-sources.ts';
import {
  findProgram,
  parseMajorVersion,
  programsFolder,
  type FindProgramOptions,
  type InstalledProgram,
} from './programs.ts';

type Options = Pick<FindProgramOptions, 'cacheFolder' | 'onProgress'>;

const seriesOf = (version: string): string => version.split('.').slice(0, 2).join('.');

/** A mongod that the user installed or named is taken as it is. An older one in the cache stays there, for the data that it wrote. */
export async function findLabMongod(options: Options = {}): Promise<InstalledProgram> {
  const { cacheFolder = programsFolder(), onProgress = () => undefined } = options;
  const found = await findProgram('mongod', options);
  const isChosenByUser = found.source === 'setting' || found.source === 'path';
  if (isChosenByUser || parseMajorVersion(found.version) >= parseMajorVersion(LAB_MONGODB_PACKAGE.version))
    return found;
  // After a fetch, conda-forge has just been asked.
  if (found.source === 'cache' && (await fetchFromCondaForge('mongod', LAB_MONGODB_PACKAGE, cacheFolder, onProgress)))
    return { ...(await findProgram('mongod', options)), source: 'fetched' };
  onProgress(labWords('olderMongod', { version: found.version, wanted: seriesOf(LAB_MONGODB_PACKAGE.version) }));
  return found;
}

/** A mongod that opens the files which `version` wrote. */
export async function findMongodForData(version: string, options: Options = {}): Promise<InstalledProgram> {
  const series = seriesOf(version);
  try {
    return await findProgram('mongod', { ...options, series });
  } catch (cause) {
    if (!(cause instanceof AppError) || cause.code !== 'not_found') throw cause;
    const other = await findProgram('mongod', options);
    if (isInReleaseSeries(other.version, `${parseMajorVersion(version) + 1}.0`)) return other;
    throw appError('not_found', 'lab.data-of-other-series', { series, found: other.version }, { cause });
  }
}
