// The entry of the desktop shell.

import { app } from 'electron';
import envPaths from 'env-paths';
import { runDesktop } from './desktop.ts';
import { spawnEngineProcess } from './engine.ts';

runDesktop({
  root: app.getAppPath(),
  dataFolder: envPaths('marsad', { suffix: '' }).data,
  platform: process.platform,
  startEngine: spawnEngineProcess,
  ownProcess: process,
});
