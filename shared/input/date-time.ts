// The one parser of typed dates and times. A time without a zone is local, as every time that Marsad shows without one. It refuses what
// `Date.parse` guesses: days that do not exist, 01/12/2026, and times that daylight saving skips or repeats.

import { parseFailure, type ParseResult } from './fault.ts';
import { localTimeZone, parseTimeZone } from './time-zone.ts';
import { normaliseTypedInput } from './typed-text.ts';

/** What a date without a time means: its first moment, its last one, or a fault. */
export type DateWithoutTimePolicy = 'start' | 'end' | 'refuse';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const MAX_LENGTH = 120;

const MONTHS = [
  'jan|january|يناير',
  'feb|february|فبراير',
  'mar|march|مارس',
  'apr|april|أبريل|ابريل|إبريل',
  'may|مايو',
  'jun|june|يونيو',
  'jul|july|يوليو',
  'aug|august|أغسطس|اغسطس',
  'sep|sept|september|سبتمبر',
  'oct|october|أكتوبر|اكتوبر',
  'nov|november|نوفمبر',
  'dec|december|ديسمبر',
].map((names) => names.split('|'));

/** Hours east of UTC, for the abbreviations that mail headers and `date` print (RFC 2822). */
const ABBREVIATIONS = new Map(
  Object.entries({
    z: 0,
    ut: 0,
    utc: 0,
    gmt: 0,
    edt: -4,
    est: -5,
    cdt: -5,
    cst: -6,
    mdt: -6,
    mst: -7,
    pdt: -7,
    pst: -8,
  }),
);

const WEEKDAY = /^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? /;
/** Groups: date, hour, minute, second, fraction, half of the day, zone. */
const WITH_TIME = /^(.+?)(?:,? |t)(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?(am|pm|ص|م)(?!\p{L}))? ?(.*)$/u;
const DATE_FORMS = [
  /^(?<year>\d{4})(?:(?<mark>[-/.])(?<month>\d\d?)\k<mark>(?<day>\d\d?)|-(?<onlyMonth>\d\d))?$/,
  /^(?<day>\d\d?)[ -](?<name>\p{L}+),?[ -](?<year>\d{4})$/u,
  /^(?<name>\p{L}+)\.? (?<day>\d\d?),? (?<year>\d{4})$/u,
  /^(?<first>\d\d?)(?<mark>[-/.])(?<second>\d\d?)\k<mark>(?<year>\d{4})$/,
];

/** A day, a month or a year, as readings of a wall clock: milliseconds as if the zone were UTC. */
interface Period {
  readonly startMs: number;
  readonly nextMs: number;
}

/** How far a zone is ahead of UTC at a moment, in milliseconds. */
type Offsets = (atMs: number) => number;

const localOffsets: Offsets = (atMs) => -Math.round(new Date(atMs).getTimezoneOffset() * MINUTE_MS);

/** Milliseconds since 1970. */
export function parseDateTime(typed: string, bareDate: DateWithoutTimePolicy = 'refuse'): ParseResult<number> {
  if (typed.length > MAX_LENGTH) return parseFailure('date.form');
  const text = normaliseTypedInput(typed)
    .toLowerCase()
    .replace(WEEKDAY, '')
    .replace(/ \(.*\)$/, '') // JavaScript adds the zone's name to its offset
    .replace(/^([a-z]+ \d\d?) (\d\d:.*) (\d{4})$/, '$1 $3 $2'); // `date` puts the year last
  const [, date, hour, minute, second = '0', fraction = '', half, zone = ''] = WITH_TIME.exec(text) ?? [];
  if (date === undefined) return parseBareDate(text, bareDate);
  const period = parsePeriod(date);
  if (period.fault) return period;
  if (period.value.nextMs - period.value.startMs !== DAY_MS) return parseFailure('date.form');
  const timeMs = timeOfDayMs([Number(hour), Number(minute), Number(`${second}.${fraction.slice(0, 3)}`)], half);
  if (timeMs === undefined) return parseFailure('date.no-such-time');
  const offsets = offsetsOf(zone);
  return offsets === undefined ? parseFailure('date.zone') : onlyMoment(period.value.startMs + timeMs, offsets);
}

/** Adds the local zone to a date that names none, for a reader that may be in another zone. */
export function withLocalZone(typed: string): string {
  const zoned = `${typed} ${localTimeZone()}`;
  const kind = parseDateTime(zoned, 'start').fault?.kind;
  return kind === 'date.form' || kind === 'date.zone' ? typed : zoned;
}

/** A day of the calendar, as `2026-11-20`. */
export function parseDay(typed: string): ParseResult<string> {
  const { value, fault } = parsePeriod(normaliseTypedInput(typed).toLowerCase().replace(WEEKDAY, ''));
  if (fault) return { fault };
  return value.nextMs - value.startMs === DAY_MS ? { value: dayText(value.startMs) } : parseFailure('date.form');
}

/** A time of day, as `22:00`. */
export function parseTimeOfDay(typed: string): string | undefined {
  const [, hour, minute, half] =
    /^(\d\d?):(\d\d)(?: ?(am|pm|ص|م))?$/.exec(normaliseTypedInput(typed).toLowerCase()) ?? [];
  const timeMs = hour === undefined ? undefined : timeOfDayMs([Number(hour), Number(minute), 0], half);
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString().slice(11, 16);
}

function parseBareDate(text: string, bareDate: DateWithoutTimePolicy): ParseResult<number> {
  const [, date = text, zone = ''] = /^(.+?\d) ?(z|utc|gmt|[a-z]+\/\S+)$/.exec(text) ?? [];
  const period = parsePeriod(date);
  if (period.fault) return period;
  if (bareDate === 'refuse') return parseFailure('date.needs-time');
  const offsets = offsetsOf(zone);
  if (offsets === undefined) return parseFailure('date.zone');
  // Where the clocks skip midnight, as in Cairo, the day begins when they jump.
  const firstMoment = (wallMs: number): number => momentsAt(wallMs, offsets)[0] ?? wallMs - offsets(wallMs - DAY_MS);
  return { value: bareDate === 'start' ? firstMoment(period.value.startMs) : firstMoment(period.value.nextMs) - 1 };
}

function parsePeriod(text: string): ParseResult<Period> {
  const parts = DATE_FORMS.map((form) => form.exec(text)?.groups).find((groups) => groups !== undefined);
  if (parts === undefined) return parseFailure('date.form');
  const { name, first, second, onlyMonth } = parts;
  const year = Number(parts['year']);
  if (year < 1970) return parseFailure(year > 1300 && year < 1600 ? 'date.hijri' : 'date.form');
  if (first !== undefined) return dayInEitherOrder(year, Number(first), Number(second));
  if (name !== undefined) {
    const month = MONTHS.findIndex((names) => names.includes(name)) + 1;
    return month === 0 ? parseFailure('date.form') : dayOf(year, month, Number(parts['day']));
  }
  if (parts['day'] !== undefined) return dayOf(year, Number(parts['month']), Number(parts['day']));
  const start = dayOf(year, Number(onlyMonth ?? 1), 1);
  return start.fault ? start : { value: { ...start.value, nextMs: Date.UTC(year, Number(onlyMonth ?? 12), 1) } };
}

function dayOf(year: number, month: number, day: number): ParseResult<Period> {
  const startMs = Date.UTC(year, month - 1, day);
  const isReal = new Date(startMs).getUTCMonth() === month - 1 && new Date(startMs).getUTCDate() === day;
  return isReal ? { value: { startMs, nextMs: startMs + DAY_MS } } : parseFailure('date.no-such-day');
}

function dayInEitherOrder(year: number, first: number, second: number): ParseResult<Period> {
  const [dayFirst, monthFirst] = [dayOf(year, second, first), dayOf(year, first, second)];
  if (dayFirst.fault) return monthFirst;
  if (monthFirst.fault || first === second) return dayFirst;
  return parseFailure('date.ambiguous', {
    dayFirst: dayText(dayFirst.value.startMs),
    monthFirst: dayText(monthFirst.value.startMs),
  });
}

function dayText(wallMs: number): string {
  return new Date(wallMs).toISOString().slice(0, 10);
}

/** `24:00` is the end of the day, as in ISO 8601. */
function timeOfDayMs([hour, minute, second]: readonly [number, number, number], half?: string): number | undefined {
  if (minute >= 60 || second >= 60 || (half !== undefined && (hour < 1 || hour > 12))) return undefined;
  const hours = half === undefined ? hour : (hour % 12) + (half === 'pm' || half === 'م' ? 12 : 0);
  const timeMs = (hours * 60 + minute) * MINUTE_MS + Math.round(second * 1000);
  return timeMs <= DAY_MS ? timeMs : undefined;
}

function offsetsOf(zone: string): Offsets | undefined {
  if (zone === '') return localOffsets;
  const fixedMs = fixedOffsetMs(zone);
  if (fixedMs !== undefined) return () => fixedMs;
  const timeZone = parseTimeZone(zone);
  if (timeZone === undefined) return undefined;
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  return (atMs) =>
    fixedOffsetMs(
      format
        .formatToParts(atMs)
        .find(({ type }) => type === 'timeZoneName')!
        .value.toLowerCase(),
    )!;
}

function fixedOffsetMs(zone: string): number | undefined {
  if (ABBREVIATIONS.has(zone)) return ABBREVIATIONS.get(zone)! * 60 * MINUTE_MS;
  const [, sign, hours, minutes = 0, seconds = 0] =
    /^(?:utc|gmt)? ?([+-])([01]?\d|2[0-3])(?::?([0-5]\d)(?::(\d\d))?)?$/.exec(zone) ?? [];
  if (sign === undefined) return undefined;
  return (sign === '-' ? -1000 : 1000) * ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds));
}

/** The moments at which the wall clock shows that: none in a gap, two where the clocks go back. */
function momentsAt(wallMs: number, offsets: Offsets): readonly number[] {
  const around = new Set([offsets(wallMs - DAY_MS), offsets(wallMs + DAY_MS)]);
  return [...around].filter((offsetMs) => offsets(wallMs - offsetMs) === offsetMs).map((offsetMs) => wallMs - offsetMs);
}

function onlyMoment(wallMs: number, offsets: Offsets): ParseResult<number> {
  const [first, second] = momentsAt(wallMs, offsets);
  if (first === undefined) return parseFailure('date.skipped', { offset: offsetText(offsets(wallMs - DAY_MS)) });
  if (second === undefined) return { value: first };
  return parseFailure('date.repeated', { first: offsetText(wallMs - first), second: offsetText(wallMs - second) });
}

function offsetText(offsetMs: number): string {
  return `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}

/** The local time in a form that `parseDateTime` reads back: with its offset where the time occurs twice. */
export function dateTimeText(atMs: number): string {
  const wallMs = atMs + localOffsets(atMs);
  const text = new Date(wallMs).toISOString().slice(0, 19).replace('T', ' ');
  return momentsAt(wallMs, localOffsets).length > 1 ? `${text} ${offsetText(localOffsets(atMs))}` : text;
}
