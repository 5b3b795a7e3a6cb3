// An example as the reader gets it, and what its answer must be like.

import type { ShapeName } from '../../../../shared/model/school/class-lab.ts';
import { EXAMPLE_KINDS, type ServerAddresses, type Example } from '../../../../shared/model/school/lesson.ts';
import { SAMPLE_DATABASE } from '../../../lab/sample/sample-shape.ts';
import { coursePorts } from '../../class-lab/servers/ports.ts';
import { namesOf, SET_NAME, LAB_SHAPES } from '../../class-lab/shapes.ts';
import type { ExampleFile } from '../format.ts';

export interface ShippedExample {
  readonly shown: Example;
  readonly file: ExampleFile;
}

/** Who has each role in a lab that has just been built. */
const FIRST_IN_ROLE: Readonly<Record<string, string>> = {
  'redis-primary': 'redis-1',
  'redis-replica': 'redis-4',
  'mongo-primary': 'mongo-1',
  'mongo-secondary': 'mongo-2',
};

export function exampleOf(id: string, file: ExampleFile, usual: ShapeName, recorded?: string): ShippedExample {
  const kind = EXAMPLE_KINDS.find((one) => file[one] !== undefined)!;
  const shape = file.lab ?? usual;
  const shown = {
    id,
    kind,
    heading: headingOf(file, shape, file.on && (FIRST_IN_ROLE[file.on] ?? file.on)),
    code: file[kind]!,
    commands: file.then ?? null,
    recorded: recorded ?? null,
    shape,
    addresses: courseAddresses(shape),
    hasButton: file.button && kind !== 'file',
  };
  return { shown, file };
}

export function headingOf(file: ExampleFile, shape: ShapeName, server: string | undefined): string {
  if (file.redis) return `redis-cli ${file.follow ? '-c ' : ''}-p {{${server ?? 'redis-1'}.port}}`;
  if (file.mongosh) return `mongosh "${mongoUrl(shape, server)}"`;
  return file.name ?? (file.nginx ? 'nginx.conf' : file.js ? 'Node.js' : 'sh');
}

/** Of one member, or else of the replica set. */
export function mongoUrl(shape: ShapeName, server?: string): string {
  if (server) return `mongodb://{{${server}}}/${SAMPLE_DATABASE}?directConnection=true`;
  const [seed] = namesOf(LAB_SHAPES[shape], 'mongod');
  return `mongodb://{{${seed}}}/${SAMPLE_DATABASE}?replicaSet=${SET_NAME}`;
}

function courseAddresses(shape: ShapeName): ServerAddresses {
  const servers = coursePorts(LAB_SHAPES[shape]).flatMap((kind) => kind.filter(({ isBus }) => !isBus));
  return Object.fromEntries(
    [...servers, { name: 'listen', port: 8088 }].map(({ name, port }) => [name, `127.0.0.1:${port}`]),
  );
}

const ERROR = /^(?:\(error\) |Uncaught\b|\w*Error(?:\[\w+\])?: )/m;

/** What the answer lacks; nothing where it is as the lesson says. */
export function unmetIn({ expect, fails }: ExampleFile, answer: string, hasFailed = false): readonly string[] {
  const unmet = expect.filter((pattern) => !pattern.test(answer)).map(String);
  return (hasFailed || ERROR.test(answer)) && !fails ? [...unmet, 'fails: false'] : unmet;
}
