// The top of a lesson's report: its question, its answer, and each table with its chart.
import {lessonSpec} from '../charts/lesson.mjs';
import {withOpening} from '../document.mjs';
import {escape, figures, table} from '../html.mjs';

/**
 * @typedef {{text?: string, rows?: string[][], chart?: import('../charts/lesson.mjs').Chart}} Block
 *   It is a paragraph or a table. A simulated table has a chart.
 * @typedef {{id: string, question: string, answer: string, blocks: Block[],
 *   others: string[]}} LessonPage  `others` names the other sections that run the same file.
 */

/** @type {(lesson: LessonPage) => import('../drawing.mjs').Figure[]} */
const chartsOf = ({blocks}) =>
  blocks
    .flatMap(({chart}) => chart ?? [])
    .map((chart, i) => ({
      name: i === 0 ? 'lesson' : `lesson-${i + 1}`,
      spec: {...lessonSpec(chart), usermeta: {fixed: true}},
    }));

/** @type {(lesson: LessonPage, charts: import('../drawing.mjs').Figure[]) => string} */
function lessonHtml(lesson, charts) {
  const undrawn = [...charts];
  const blocks = lesson.blocks.map(({text = '', rows, chart}) => {
    if (!rows) return `<p>${escape(text)}</p>`;
    const body = rows.slice(1).map((cells) => ({cells}));
    return (chart ? figures(undrawn.splice(0, 1)) : '') + table(rows[0], body);
  });
  return `<h1>${escape(lesson.question)}</h1>
<p><strong>${escape(lesson.answer)}</strong></p>
${blocks.join('\n')}
<hr><p class="dim">The rest of this page shows one of the lesson's scenarios in detail.</p>
`;
}

/** @type {(report: import('../drawing.mjs').Report, lesson?: LessonPage) => typeof report} */
export function withLesson(report, lesson) {
  if (!lesson) return report;
  const charts = chartsOf(lesson);
  const page = () => withOpening(report.page?.() ?? '', lessonHtml(lesson, charts));
  return {...report, charts: [...charts, ...report.charts], page};
}
