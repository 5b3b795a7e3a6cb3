import { testSmallRuns } from './small-runs.ts';

testSmallRuns(6);
