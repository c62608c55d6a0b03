// The order of the course: the weeks of its study path, and the lesson that follows each.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';

import {firstOfEach} from './search.mjs';
import {anchorOf, plain} from './sections.mjs';

/**
 * @typedef {import('./entries.mjs').Entry} Entry
 * @typedef {{title: string, topics: {name: string, folder: string, anchor: string}[]}} Week
 */

/** @type {(course: string) => Week[]} */
export function readWeeks(course) {
  const [, path] =
    /^## Study path([^]*?)^## /m.exec(readFileSync(join(course, 'README.md'), 'utf8')) ?? [];
  return path
    .split(/^\*\*/m)
    .slice(1)
    .map((week) => ({
      title: week.split('**')[0],
      topics: [...week.matchAll(/\[(.*?)\]\((\w+)\/README\.md#?([\w-]*)/g)].map(
        ([, name, folder, anchor]) => ({name: anchor ? plain(name) : folder, folder, anchor}),
      ),
    }));
}

/**
 * A link to a whole page stands for its first lesson, and one to the designs for each design.
 * @type {(week: Week, entries: Entry[]) => Entry[]}
 */
export function entriesOfWeek({topics}, entries) {
  const linked = topics.flatMap(({folder, anchor}) => {
    const page = entries.filter((each) => each.folder.split('/')[0] === folder);
    const isPage = !anchor || anchor === anchorOf(page[0]?.topic ?? '');
    return (
      page.find(({id}) => id === `${folder}#${anchor}`) ??
      (isPage ? firstOfEach(page, 'folder') : [])
    );
  });
  return firstOfEach(linked, 'id');
}

/**
 * A lesson leads to the next one of its page, so the last lesson of a topic has no successor.
 * @type {(entries: Entry[], id: string) => Entry | undefined}
 */
export function successorOf(entries, id) {
  const page = firstOfEach(entries, 'id').filter(({folder}) => folder === id.split('#')[0]);
  return page[page.findIndex((each) => each.id === id) + 1];
}
