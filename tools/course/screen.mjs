// A lesson's page as the lines of a terminal.
import {readEntries} from './entries.mjs';
import {successorOf} from './study_path.mjs';
import {screenWidth, wrap} from './words.mjs';

/** @type {(rows: string[][], isText?: boolean) => string[]} Wraps the header, then wide cells. */
function layOut(rows, isText = false) {
  /** @type {(texts: string[]) => number} */
  const longest = (texts) => Math.max(1, ...texts.map((text) => text.length));
  const columns = rows[0].map((_, c) => rows.map((row) => row[c]));
  const widths = columns.map(longest);
  for (const wrapped of [1, rows.length]) {
    const least = columns.map((texts) =>
      longest(texts.flatMap((text, r) => (r < wrapped ? text.split(' ') : text))),
    );
    let excess = widths.reduce((sum, width) => sum + width + 2, -screenWidth);
    while (excess-- > 0) {
      const slack = widths.map((width, c) => width - least[c]);
      if (Math.max(...slack) > 0) widths[slack.indexOf(Math.max(...slack))]--;
    }
  }
  return rows.flatMap((row) => {
    const cells = row.map((text, c) => wrap(text, widths[c]));
    return Array.from({length: Math.max(...cells.map((cell) => cell.length))}, (_, i) =>
      cells
        .map((cell, c) => `  ${(cell[i] ?? '')[c && !isText ? 'padStart' : 'padEnd'](widths[c])}`)
        .join('')
        .trimEnd(),
    );
  });
}

/** @type {(page: import('./lesson.mjs').LessonPage, course: string) => string[]} */
export function screenOf({id, question, answer, blocks, others}, course) {
  const next =
    id.startsWith(`${course}/`) && successorOf(readEntries(course), id.slice(course.length + 1));
  return [
    ...[question, answer].flatMap((text) => (text ? wrap(text) : [])),
    ...blocks.flatMap(({text = '', rows, chart}) => [
      '',
      ...(rows ? layOut(rows, !chart) : wrap(text)),
    ]),
    '',
    ...wrap(`Lesson: ${id.replace(course, 'scenarios').replace('#', '/README.md#')}`),
    ...(others.length > 0 ? wrap(`More: --lesson=${others.join(', --lesson=')}`) : []),
    ...(next ? [`Next: faultline run ${next.name}`] : []),
  ];
}
