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
 * A lesson of the study path leads to the next one. Any other leads on through its page, and then
 * back to the path.
 * @type {(course: string, entries: Entry[]) => (id: string) => Entry | undefined}
 */
export function successors(course, entries) {
  const path = firstOfEach(
    readWeeks(course).flatMap((week) => entriesOfWeek(week, entries)),
    'id',
  );
  const all = firstOfEach(entries, 'id');
  return (id) => {
    const after = (/** @type {Entry[]} */ list) =>
      list[list.findIndex((each) => each.id === id) + 1];
    if (path.some((each) => each.id === id)) return after(path);
    const folder = id.split('#')[0];
    const last = path.findLastIndex((each) => each.folder === folder);
    return after(all)?.folder === folder || last < 0 ? after(all) : path[last + 1];
  };
}
