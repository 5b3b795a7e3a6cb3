import assert from 'node:assert/strict';
import { test } from 'node:test';
import { translateEngineText } from './say-server.ts';
import { ENGLISH_ENGINE_TEXTS, engineText } from './texts.ts';

const keys = Object.keys(ENGLISH_ENGINE_TEXTS);
const kinds = keys.flatMap((key) => /^problem\.(.+)\.title$/.exec(key)?.[1] ?? []);

test('every problem has a title and says its cause', () => {
  for (const kind of kinds) {
    const causes = keys.filter((key) => key === `problem.${kind}.cause` || key.startsWith(`problem.${kind}.cause.`));
    assert.ok(causes.length > 0, kind);
  }
  for (const key of keys.filter((each) => each.startsWith('problem.')))
    assert.ok(
      kinds.some((kind) => key.startsWith(`problem.${kind}.`)),
      key,
    );
});

test('a title is no sentence, a cause is one', () => {
  for (const [key, template] of Object.entries(ENGLISH_ENGINE_TEXTS)) {
    if (/^problem\..*\.title\b|^event\./.test(key)) assert.doesNotMatch(template, /\.$/, key);
    else if (key.startsWith('problem.')) assert.match(template, /[.}]$/, key);
  }
});

test('values that are keys of incidents are put into words; all others stay as they are', () => {
  const changed = engineText('incident.phaseChanged', {
    from: 'incident.phase.assess',
    to: 'incident.phase.respond',
  });
  assert.equal(translateEngineText(changed), 'Phase: Assess → Respond');
  assert.equal(
    translateEngineText(engineText('incident.declared', { title: 'All is down' })),
    'Incident declared: All is down',
  );
});
