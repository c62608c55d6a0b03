// The course for the gallery: its lessons in the order of its index, and the glossary.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';

import {readDeclined, readEntries} from '../../course/entries.mjs';
import {readSections, unlinked} from '../../course/sections.mjs';
import {entriesOfWeek, readWeeks, successorOf} from '../../course/study_path.mjs';
import {messageOf} from '../shared/errors.mjs';
import {data} from './gallery.mjs';

/** @type {(markdown: string) => string[]} The lessons and sections that it links to. */
const linksIn = (markdown) =>
  [...markdown.matchAll(/(\w+)\/README\.md(#[\w-]+)?\)/g)].map(([, name, at = '']) => name + at);

/** A page that cannot be read is left out, and `problems` says why. */
export function readCourse(course = join(data, 'scenarios')) {
  /** @type {Set<string>} */
  const problems = new Set();
  /** @type {<T>(action: () => T) => T | undefined} */
  const attempt = (action) => {
    try {
      return action();
    } catch (error) {
      problems.add(messageOf(error));
      return undefined;
    }
  };
  const read = (/** @type {string} */ path) =>
    attempt(() => readFileSync(join(course, path), 'utf8')) ?? '';
  const index = read('README.md');
  const start = index.split(/^## /m).find((text) => text.startsWith('Start here')) ?? '';
  const folders = new Set(linksIn(index).map((link) => link.split('#')[0]));
  // These have cards of their own.
  for (const folder of ['designs', 'incidents']) folders.delete(folder);
  const pages = {
    start: start.split(/^\d+\. /m).slice(1).map((item) => ({
      topic: unlinked(item.split(':')[0]),
      ids: linksIn(item),
    })),
    lessons: [...folders].map((folder) => {
      const [heading] = read(`${folder}/README.md`).split('\n\n');
      return {
        folder,
        title: unlinked(heading.slice(2)),
        sections: attempt(() => readSections(course, `${folder}/README.md`)) ?? [],
      };
    }),
    glossary: [...read('../docs/glossary.md').matchAll(/^\| (\[.*?) \| (.*) \|$/gm)].map(
      ([, term, meaning]) => ({
        term: unlinked(term),
        meaning: unlinked(meaning),
      }),
    ),
  };
  const entries = attempt(() => readEntries(course)) ?? [];
  const weeks = entries.length > 0 ? attempt(() => readWeeks(course)) : undefined;
  return {
    ...pages,
    weeks: (weeks ?? []).map((week) => ({
      title: week.title,
      ids: entriesOfWeek(week, entries).map(({id}) => id),
    })),
    entries: entries.map((entry) => ({...entry, next: successorOf(entries, entry.id)?.id})),
    declined: attempt(() => readDeclined(course)) ?? [],
    problems: [...problems],
  };
}
