// The search ranks the right lesson first, and each command that it prints leads to its section.
import assert from 'node:assert/strict';
import {existsSync} from 'node:fs';
import {basename, join} from 'node:path';
import {test} from 'node:test';
import {fileURLToPath} from 'node:url';

import {findLesson, hasTable} from '../../../tools/course/command.mjs';
import {readEntries} from '../../../tools/course/entries.mjs';
import {firstOfEach, search} from '../../../tools/course/search.mjs';

const course = fileURLToPath(new URL('../../../scenarios', import.meta.url));
const entries = readEntries(course);

test('a term or a question finds its lesson', () => {
  for (const [query, name] of [
    ['Explain the CAP theorem', 'cap/quorum-cp'],
    ['How do you keep the cache consistent with the database?', 'cache/old-entries'],
    ['cache/writeback', 'cache/write-back'],
    ['denormalization', 'storage/normalised'],
    ['unique ID generator', 'sharded/time-order'],
    ['write-behind', 'cache/write-back'],
    ['OAuth2', 'api_gateway/who-asks'],
    ['Design Dropbox', 'designs/file-storage'],
  ])
    assert.equal(search(entries, query).found[0]?.name, name, query);
});

test('a lesson that matches both by its page and by its words is listed once', () => {
  assert.deepEqual(firstOfEach([entries[0], entries[0]], 'id'), [entries[0]]);
});

test('a design without a table of improvements opens where it breaks', () => {
  assert.equal(entries.find(({name}) => name === 'designs/chat').id, 'designs/chat#where-it-breaks');
});

test('each command leads to the section that it is listed under', () => {
  const astray = entries.filter(({id, name}) => {
    const [stem, section = ''] = name.split(' --lesson=');
    const file = [stem, join(stem, basename(stem))]
      .map((path) => join(course, `${path}.json`))
      .find(existsSync);
    if (!file) return true;
    return hasTable(file) && findLesson([file], section, !section).section.id !== join(course, id);
  });
  assert.deepEqual(
    astray.map(({name}) => name),
    [],
  );
});
