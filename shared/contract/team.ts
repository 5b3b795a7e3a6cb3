import { z } from 'zod';
import { TEAM_TABLES, type ConnectionHistory, type TeamState } from '../model/team.ts';
import { defineRpcCall, defineRpcStream, EmptyInput, ProfileIdInput } from './define.ts';

export const teamContract = {
  'team.watch': defineRpcStream<TeamState>()(EmptyInput, TEAM_TABLES),
  /** Exchanges the history with the connection's stores now. Null for a connection that shares none. `isPatient` waits a minute for each answer, and not 4 s. */
  'team.sync': defineRpcCall<ConnectionHistory | null>()(
    'read',
    ProfileIdInput.extend({ isPatient: z.boolean().default(false) }),
  ),
  /** Allows or forbids taking over the runs of another console. */
  'team.trust': defineRpcCall<null>()(
    'write',
    z.strictObject({ consoleId: z.string().max(100), isTrusted: z.boolean().default(true) }),
  ),
};
