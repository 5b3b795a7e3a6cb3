import { testSmallRuns } from './small-runs.ts';

testSmallRuns('core');
