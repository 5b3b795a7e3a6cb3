// An address as others hand it over (mongodb://…, rediss://…) fills the form: pasted anywhere in it, or typed here. It may hold a
// password, so it is read by the engine, goes where passwords go, and is masked.

import { flushSync } from 'react-dom';
import { useState, type ClipboardEvent } from 'react';
import { detectAddressFormat, cleanPastedAddress, splitAddresses } from '../../../shared/address.ts';
import type { ParsedConnectionUri } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import { Button } from '../../components/Button.tsx';
import { ErrorNote } from '../../components/States.tsx';
import { TextField } from '../../components/Field.tsx';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import en from './en.json';

export interface ConnectionUriParser {
  readonly answer: ParsedConnectionUri | AppError | undefined;
  readonly typed: string;
  setTyped(typed: string): void;
  /** False if what is typed was not understood, or needs an answer first. */
  readTyped(): Promise<boolean>;
  take(found: ParsedConnectionUri): void;
  /** For the whole form: takes what is an address, leaves everything else to the field it was meant for. */
  onPaste(event: ClipboardEvent): void;
}

export function useConnectionUriParser(onRead: (found: ParsedConnectionUri) => void): ConnectionUriParser {
  const [answer, setAnswer] = useState<ParsedConnectionUri | AppError>();
  const [typed, setTyped] = useState('');
  const take = (found: ParsedConnectionUri): void => {
    setAnswer(summaryOf([found]));
    onRead(found);
  };
  const read = (address: string): Promise<boolean> =>
    readAddresses(address).then(
      (all) => {
        const asking = all.find(({ hasBareLogin }) => hasBareLogin);
        flushSync(() => {
          setTyped('');
          for (const found of all) if (found !== asking) onRead(found);
          setAnswer(asking ?? summaryOf(all));
        });
        return asking === undefined;
      },
      (failure: unknown) => {
        setAnswer(toAppError(failure));
        return false;
      },
    );
  return {
    answer,
    typed,
    setTyped,
    readTyped: async () => typed.trim() === '' || read(typed),
    take,
    onPaste(event) {
      const pasted = event.clipboardData.getData('text');
      // A host or a path alone is meant for the field into which it is pasted.
      if ((detectAddressFormat(cleanPastedAddress(pasted)) ?? 'servers') === 'servers') return;
      event.preventDefault();
      void read(pasted);
    },
  };
}

/** A line may hold one address of each database. The engine refuses any other line with several. */
async function readAddresses(line: string): Promise<readonly ParsedConnectionUri[]> {
  const read = (address: string) => call('profiles.readAddress', { address });
  const addresses = splitAddresses(cleanPastedAddress(line));
  const both = addresses.length === 2 ? await Promise.all(addresses.map(read)) : [];
  return both.some(({ redis }) => redis) && both.some(({ mongo }) => mongo) ? both : [await read(line)];
}

/** Without the passwords. */
function summaryOf(all: readonly ParsedConnectionUri[]): ParsedConnectionUri {
  return { ...all[0], ...all[1], unused: all.flatMap(({ unused }) => unused), password: null, sentinelPassword: '' };
}

/** A login, an option or a flag may be followed by a password. */
const MAY_HOLD_PASSWORD = /[@=]|\s-|\/\/[^/:]*:\d*[^\d/,]/;

export function ConnectionUriField({ answer, typed, setTyped, readTyped, take }: ConnectionUriParser) {
  const t = useWords(en);
  return (
    <form
      className="stack gap-4"
      onSubmit={(event) => {
        event.preventDefault();
        void readTyped();
      }}
    >
      <TextField
        type={MAY_HOLD_PASSWORD.test(typed) ? 'password' : 'text'}
        label={t('editor.address')}
        help={t('editor.addressHelp')}
        placeholder="redis://…   mongodb://…"
        value={typed}
        onChange={setTyped}
        // Test and Save read it themselves, and must not move while they are pressed.
        onBlur={({ relatedTarget }) => relatedTarget && !relatedTarget.closest('footer') && void readTyped()}
        autoFocus
        code
      />
      {answer !== undefined && (
        <output>
          {!('unused' in answer) ? (
            <ErrorNote error={answer} />
          ) : answer.hasBareLogin ? (
            <BareLogin found={answer} take={take} />
          ) : (
            <Filled found={answer} />
          )}
        </output>
      )}
    </form>
  );
}

/** A user name is shown and stored in the clear, so the form is filled only after the answer. */
function BareLogin({ found, take }: { readonly found: ParsedConnectionUri } & Pick<ConnectionUriParser, 'take'>) {
  const t = useWords(en);
  const { hasBareLogin: _bare, ...asUser } = found;
  const { username = '', ...redis } = found.redis!;
  return (
    <span className="flex flex-wrap items-center gap-8">
      {t('editor.bareLogin')}
      <Button onPress={() => take({ ...asUser, redis, password: username })}>{t('editor.bareLoginPassword')}</Button>
      <Button onPress={() => take(asUser)}>{t('editor.bareLoginUser')}</Button>
    </span>
  );
}

function Filled({ found }: { readonly found: ParsedConnectionUri }) {
  const t = useWords(en);
  const kinds = (['mongo', 'redis'] as const).filter((kind) => found[kind]);
  return (
    <p className="small">
      {kinds.map((kind) => t('editor.addressRead', { kind: t(`editor.${kind}`) })).join(' ')}{' '}
      {found.unused.length > 0 && t('editor.addressUnused', { options: found.unused.join(', ') })}
    </p>
  );
}
