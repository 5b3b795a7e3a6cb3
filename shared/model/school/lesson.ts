// What stands between the paragraphs of a lesson: examples that run on the class lab, and pictures.

import type { Wording } from '../../text.ts';
import type { ShapeName } from './class-lab.ts';

export const EXAMPLE_KINDS = ['redis', 'mongosh', 'shell', 'nginx', 'js', 'file'] as const;
export type ExampleKind = (typeof EXAMPLE_KINDS)[number];

/** `host:port` by the name of a server. */
export type ServerAddresses = Readonly<Record<string, string>>;

/** Its texts name servers as `{{redis-1}}` or `{{redis-1.port}}`: see {@link withAddresses}. */
export interface Example {
  /** Unique in its session. */
  readonly id: string;
  readonly kind: ExampleKind;
  /** The command that opens the program it is typed into, or the name of its file. */
  readonly heading: string;
  readonly code: string;
  /** Shell commands that try a configuration of nginx. */
  readonly commands: string | null;
  /** What a lab on the ports of the course answered. */
  readonly recorded: string | null;
  readonly shape: ShapeName;
  /** Those of the course, for a reader without a lab. */
  readonly addresses: ServerAddresses;
  readonly hasButton: boolean;
}

export interface ExampleRun {
  readonly heading: string;
  readonly answer: string;
  /** False where the lab is not as the lesson assumes, for example during a fault. */
  readonly isExpected: boolean;
  /** Those that it used. */
  readonly addresses: ServerAddresses;
}

/** The answer of a prompt repeats what was typed, so it takes the place of the code. */
export const isTranscript = ({ kind }: Example): boolean => kind === 'redis' || kind === 'mongosh';

export const ADDRESS_PLACE = /\{\{([a-z]+(?:-\d+)?)(\.port)?\}\}/g;

export function withAddresses(text: string, addresses: ServerAddresses): string {
  return text.replaceAll(ADDRESS_PLACE, (place, name: string, port?: string) => {
    const address = addresses[name];
    return address === undefined ? place : port ? address.split(':').at(-1)! : address;
  });
}

export const TONES = ['good', 'bad', 'warn', 'muted'] as const;
export type PictureTone = (typeof TONES)[number];

export interface PictureLabel {
  readonly say?: Wording | undefined;
  readonly tone?: PictureTone | undefined;
}

export interface PictureArrow extends PictureLabel {
  readonly from: string;
  readonly to: string;
  readonly dashed?: boolean | undefined;
}

export interface PictureSequence {
  readonly actors: Readonly<Record<string, Wording>>;
  /** Messages, and notes on one actor. */
  readonly steps: readonly (PictureArrow | (PictureLabel & { readonly at: string }))[];
}

export interface PictureBoxes {
  readonly rows: readonly Readonly<Record<string, PictureLabel>>[];
  readonly arrows: readonly PictureArrow[];
}

export interface PictureBar {
  readonly label?: Wording | undefined;
  /** One without words and tone is a gap. */
  readonly parts: readonly (PictureLabel & { readonly size: number })[];
}

export type Picture = { readonly caption: Wording } & (
  | { readonly sequence: PictureSequence }
  | { readonly boxes: PictureBoxes }
  | { readonly bars: readonly PictureBar[] }
);

/** `text` is Markdown. */
export type LessonPart = { readonly text: Wording } | { readonly example: Example } | { readonly picture: Picture };
