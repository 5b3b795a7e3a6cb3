// How a connection authenticates, as the form holds it, and back.

import { MongoSignIn, RedisSignIn } from '../../../../shared/model/access/sign-in.ts';

export const SIGN_IN_METHODS = ['password', 'certificate', 'command', 'aws'] as const;

export interface SignInDraft {
  readonly method: (typeof SIGN_IN_METHODS)[number];
  /** One word a line, so that nothing needs quotes. */
  readonly argv: string;
  readonly awsProfile: string;
  readonly cacheName: string;
  readonly region: string;
  readonly serverless: boolean;
}

export function signInToDraft(signIn: RedisSignIn | MongoSignIn | undefined): SignInDraft {
  const { awsProfile = '', cacheName = '', region = '', serverless = false, argv = [] }: Parts = signIn ?? {};
  return { method: signIn?.method ?? 'password', argv: argv.join('\n'), awsProfile, cacheName, region, serverless };
}

interface Parts {
  readonly method?: string;
  readonly argv?: readonly string[];
  readonly awsProfile?: string | undefined;
  readonly cacheName?: string;
  readonly region?: string;
  readonly serverless?: boolean | undefined;
}

/** Nothing for a password; undefined where a field is wrong. */
export function parseSignInDraft(
  part: 'redis' | 'mongo',
  draft: SignInDraft,
): { signIn?: RedisSignIn | MongoSignIn } | undefined {
  const { method, serverless } = draft;
  if (method === 'password') return {};
  const awsProfile = draft.awsProfile.trim();
  const cache = { cacheName: draft.cacheName.trim(), region: draft.region.trim(), ...(serverless && { serverless }) };
  const { data: signIn } = (part === 'redis' ? RedisSignIn : MongoSignIn).safeParse({
    method,
    ...(method === 'command' && {
      argv: draft.argv
        .split('\n')
        .map((word) => word.trim())
        .filter(Boolean),
    }),
    ...(method === 'aws' && awsProfile !== '' && { awsProfile }),
    ...(method === 'aws' && part === 'redis' && cache),
  });
  return signIn && { signIn };
}
