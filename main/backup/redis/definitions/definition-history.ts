// Follows the definitions of a shard through its stream, to find those that the mistake took.

import type { ReplicatedCommand } from '../decoder/command-reader.ts';
import { searchCommandOf, type KeyWrite } from '../../../servers/redis/replication/commands.ts';
import { compactionRuleDefinition, definitionBytes, definitionId, type RedisDefinition } from './definition.ts';
import { librariesInDump, libraryDefinition } from './libraries.ts';

/** They also write to the compactions of their series. */
const SAMPLE_WRITES: ReadonlySet<string> = new Set(['TS.ADD', 'TS.MADD', 'TS.INCRBY', 'TS.DECRBY', 'TS.DEL']);

type IsSelected = (write?: KeyWrite) => boolean;

export class DefinitionHistory {
  /** The mistake has flushed the shard. */
  isFlushed = false;
  readonly #present = new Map<string, RedisDefinition>();
  readonly #lost = new Map<string, RedisDefinition>();
  /** Every rule that there ever was, by the database and name of each of its two keys. */
  readonly #rules = new Map<string, RedisDefinition[]>();
  /** The positions at which each rule was created and removed, by its id. The stream is read again after the last `take`. */
  readonly #ruleChanges = new Map<string, { readonly position: number; readonly exists: boolean }[]>();
  readonly #bypassed = new Set<string>();
  #position = -1;

  constructor(ofBackup: readonly RedisDefinition[]) {
    for (const each of ofBackup) this.#add(each);
  }

  /** What the mistake removed, and nobody has defined again. */
  get lost(): readonly RedisDefinition[] {
    return [...this.#lost.values()];
  }

  /** The lost rules whose source has got samples since. */
  get bypassed(): readonly RedisDefinition[] {
    return [...this.#bypassed].flatMap((id) => this.#lost.get(id) ?? []);
  }

  /** The stream does not show that a sample also changes the destinations of its series. */
  withCompactions(command: ReplicatedCommand): ReplicatedCommand {
    if (this.#rules.size === 0 || !SAMPLE_WRITES.has(command.name)) return command;
    const existed = (rule: RedisDefinition): boolean =>
      this.#ruleChanges.get(definitionId(rule))!.findLast(({ position }) => position <= command.position)?.exists ??
      false;
    const more = command.writes.flatMap((write) =>
      this.#rulesOf(write)
        .filter(existed)
        .flatMap(({ words: [source, destination] }): KeyWrite | [] =>
          source === write.key.toString('latin1')
            ? { ...write, effect: 'overwrite', key: definitionBytes(destination!), words: write.words.slice(0, 1) }
            : [],
        ),
    );
    const writes = [...command.writes, ...more];
    return more.length === 0 ? command : { ...command, writes, connected: writes.map(({ key }) => key) };
  }

  take(command: ReplicatedCommand, isSelected: IsSelected): void {
    const { name, kind, database, writes } = command;
    const words = (): string[] => command.words.slice(1).map((word) => word.toString('latin1'));
    this.#position = command.position;
    if (kind === 'flush') this.#takeFlush(command, isSelected);
    else if (name === 'FUNCTION') this.#takeFunction(command.words, isSelected());
    else if (kind === 'unknown' && searchCommandOf(name))
      this.#takeSearch(searchCommandOf(name)!, words(), isSelected());
    else if (SAMPLE_WRITES.has(name)) this.#takeSamples(writes, isSelected);
    else if (name === 'TS.CREATERULE') {
      const [source, destination, , aggregator, bucketMs, alignment = '0'] = words();
      this.#add(
        compactionRuleDefinition(database, source!, [destination!, bucketMs!, aggregator!, alignment]),
        isSelected(writes[0]),
      );
    } else if (name === 'TS.DELETERULE')
      this.#remove({ kind: 'rule', database, words: words() }, isSelected(writes[0]));
    else if (this.#rules.size > 0)
      for (const write of writes.filter(({ effect }) => effect === 'delete'))
        for (const rule of this.#rulesOf(write)) {
          const removed = this.#remove(rule, isSelected(write));
          if (!removed || !name.startsWith('RENAME')) continue;
          const [from, to] = words();
          this.#add(
            { ...removed, words: removed.words.map((word, at) => (at < 2 && word === from ? to! : word)) },
            isSelected(write),
          );
        }
  }

  #takeFlush({ name, database, words }: ReplicatedCommand, isSelected: IsSelected): void {
    const isMistake = isSelected();
    this.isFlushed ||= isMistake;
    const isEmptied = (each: RedisDefinition): boolean => name === 'FLUSHALL' || (each.database ?? 0) === database;
    for (const each of this.#present.values()) {
      if (each.kind === 'library') continue;
      const source: KeyWrite = {
        database: each.database ?? 0,
        key: definitionBytes(each.words[0]!),
        effect: 'delete',
        members: [],
        words,
      };
      if (isEmptied(each)) this.#remove(each, each.kind === 'rule' ? isSelected(source) : isMistake);
      // Some versions drop their indexes when any database is flushed.
      else if (isMistake && each.kind !== 'rule') this.#lost.set(definitionId(each), each);
    }
  }

  #takeSamples(writes: readonly KeyWrite[], isSelected: IsSelected): void {
    for (const write of this.#lost.size === 0 ? [] : writes)
      for (const id of this.#rulesOf(write).map(definitionId))
        if (this.#lost.has(id) && !isSelected(write)) this.#bypassed.add(id);
  }

  #takeFunction(words: readonly Buffer[], isMistake: boolean): void {
    const [verb, policy] = [words[1], words[3]].map((word) => String(word).toUpperCase());
    const load = (library: RedisDefinition): void => {
      this.#remove(library, isMistake);
      this.#add(library, isMistake);
    };
    if (verb === 'FLUSH' || (verb === 'RESTORE' && policy === 'FLUSH'))
      for (const each of this.#present.values()) if (each.kind === 'library') this.#remove(each, isMistake);
    if (verb === 'DELETE') this.#remove({ kind: 'library', words: [String(words[2])] }, isMistake);
    else if (verb === 'LOAD') load(libraryDefinition(words.at(-1)!));
    else if (verb === 'RESTORE') for (const library of librariesInDump(words[2]!)) load(library);
  }

  #takeSearch(verb: string, words: readonly string[], isMistake: boolean): void {
    const [name, ...rest] = words as [string, ...string[]];
    const find = (kind: RedisDefinition['kind'], own: string): RedisDefinition | undefined =>
      [...this.#present.values()].find((each) => each.kind === kind && each.words[0] === own);
    const alias = find('alias', name);
    const index = alias?.words[1] ?? name;
    // What the mistake added was not there before it, so it cannot be lost.
    if (isMistake && ['CREATE', 'ALTER', 'SYNUPDATE', 'DICTADD'].includes(verb)) return;
    if (verb === 'CREATE') this.#add({ kind: 'index', words });
    else if (verb === 'ALTER') {
      const attributes = rest.slice(rest.findIndex((word) => /^add$/i.test(word)) + 1);
      const known = find('index', index);
      if (known) this.#add({ ...known, words: [...known.words, ...attributes], outline: undefined });
    } else if (verb.startsWith('DROP')) {
      for (const each of this.#present.values())
        if (['index', 'alias', 'synonyms'].includes(each.kind) && each.words[each.kind === 'alias' ? 1 : 0] === index)
          this.#remove(each, isMistake);
    } else if (verb.startsWith('ALIAS')) {
      if (alias) this.#remove(alias, isMistake);
      if (verb !== 'ALIASDEL') this.#add({ kind: 'alias', words }, isMistake);
    } else if (verb === 'SYNUPDATE') {
      const [group, ...terms] = rest.filter((word, at) => at !== 1 || !/^skipinitialscan$/i.test(word));
      addTerms(this.#present, { kind: 'synonyms', words: [index, group!, ...terms] });
    } else if (verb === 'DICTADD') addTerms(this.#present, { kind: 'dictionary', words });
    else {
      const terms = this.#remove({ kind: 'dictionary', words }, false)?.words.slice(1) ?? [];
      const { kept, deleted } = Object.groupBy(terms, (term) => (rest.includes(term) ? 'deleted' : 'kept'));
      if (kept) addTerms(this.#present, { kind: 'dictionary', words: [name, ...kept] });
      if (deleted && isMistake) addTerms(this.#lost, { kind: 'dictionary', words: [name, ...deleted] });
    }
  }

  #add(definition: RedisDefinition, isMistake = false): void {
    const id = definitionId(definition);
    if (!isMistake) {
      this.#present.set(id, definition);
      this.#lost.delete(id);
    }
    if (definition.kind !== 'rule') return;
    this.#ruleChanges.set(id, [...(this.#ruleChanges.get(id) ?? []), { position: this.#position, exists: true }]);
    for (const key of definition.words.slice(0, 2)) {
      const place = `${definition.database} ${key}`;
      this.#rules.set(place, [
        ...(this.#rules.get(place) ?? []).filter((each) => definitionId(each) !== id),
        definition,
      ]);
    }
  }

  #remove(named: RedisDefinition, isMistake: boolean): RedisDefinition | undefined {
    const id = definitionId(named);
    const removed = this.#present.get(id);
    this.#present.delete(id);
    this.#ruleChanges.get(id)?.push({ position: this.#position, exists: false });
    if (removed && isMistake) this.#lost.set(id, removed);
    return removed;
  }

  #rulesOf({ database, key }: KeyWrite): readonly RedisDefinition[] {
    return this.#rules.get(`${database} ${key.toString('latin1')}`) ?? [];
  }
}

function addTerms(definitions: Map<string, RedisDefinition>, more: RedisDefinition): void {
  const [id, names] = [definitionId(more), more.kind === 'synonyms' ? 2 : 1];
  const terms = new Set([...(definitions.get(id)?.words.slice(names) ?? []), ...more.words.slice(names)]);
  definitions.set(id, { ...more, words: [...more.words.slice(0, names), ...terms] });
}
