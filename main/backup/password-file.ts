// The file of passwords that scheduled runs read, and the backup keys in it.

export {
  addKeyToPasswordFile,
  findKeyInPasswordFile,
  passwordFileIn,
  readPasswordFileVariables,
} from './keys/password-file.ts';
