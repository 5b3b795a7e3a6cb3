// What a schema says of a value that does not fit, in both languages. Words of our own are keys: `schema.host-port` in shared/errors.

import { z } from 'zod';
import { bidiIsolate, joinWordings, type Wording } from '../../shared/text.ts';
import { appError, errorPart, isErrorKey } from './app-error.ts';

const english = z.locales.en().localeError;
const arabic = z.locales.ar().localeError;

/** Parse with `reportInput`, or the type of the value is not known here. */
export function schemaIssueWording(issue: z.core.$ZodIssue): Wording {
  if (isErrorKey(issue.message)) return errorPart(issue.message);
  const say = (locale: typeof english): string | undefined => {
    const said = locale(issue as z.core.$ZodRawIssue);
    return typeof said === 'string' ? said : said?.message;
  };
  const isOwn = say(english) !== issue.message;
  return { en: issue.message, ar: isOwn ? issue.message : (say(arabic) ?? issue.message) };
}

/** The same with the name of the field before it. */
export function schemaIssueWithPath(issue: z.core.$ZodIssue): Wording {
  const words = schemaIssueWording(issue);
  if (issue.path.length === 0) return words;
  const field = issue.path.join('.');
  return { en: `${field}: ${words.en}`, ar: `${bidiIsolate(field, 'ar')}: ${words.ar}` };
}

/** Throws `bad_request`. The value itself never gets into the message. */
export function parseInput<Value>(schema: z.ZodType<Value>, input: unknown, what: Wording): Value {
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw appError('bad_request', 'settings.cannot-stored', {
    what,
    problems: joinWordings(parsed.error.issues.map(schemaIssueWithPath)),
  });
}
