// Designs from outside the gallery: those of a link, a file or a typed line.
import {runsIn} from '../../../course/experiment.mjs';
import {getGallery} from '../api.mjs';
import {same} from '../editor/text.mjs';
import {allSections, openSection} from '../lesson/entry.mjs';
import {comparison, file, isEmpty, lesson, openFile, original, show, suggestedText, tab, text} from '../state.mjs';
import {splitPin} from './link.mjs';

/** @type {string[] | undefined} They do not change, and each edit's address needs them. */
let shippedIds;

/** A link never names a file of the user's, which Save would replace. @param {string} [id] */
async function galleryId(id) {
  if (!id) return id;
  shippedIds ??= (await getGallery()).filter(({group}) => group !== 'saved').map((each) => each.id);
  return shippedIds.includes(id) ? id : undefined;
}

/** @returns {Promise<import('./link.mjs').Design>} */
export const currentDesign = async () => ({
  text: text.value,
  file: await galleryId(file.value?.id),
  section: lesson.value?.section.id,
  runs: lesson.value?.runs,
  comparison: comparison.value,
});

/** @param {import('../lesson/entry.mjs').Section} section @param {unknown} runs */
function hasRuns({runs: first, experiments, changes, files}, runs) {
  const others = [...runsIn(experiments), ...changes.map(({run}) => run)];
  const asWritten = [...files, ...first.map(([file]) => file)].map((file) => [file]);
  return same(runs, first) || [...others, ...asWritten].some((run) => same(runs, [run]));
}

/**
 * The design is an edit of its lesson, of its scenario, or else of the empty design, so that a
 * reload keeps it.
 * @param {import('./link.mjs').Design} design @param {string} [name]  The file that it came from.
 */
export async function openDesign(design, name) {
  const prepare = () => {
    original.value = {name, text: design.text};
    const own = splitPin(design.text);
    show((suggestedText.value = own.text));
    comparison.value = design.comparison ?? own.comparison;
    if (!lesson.value && !isEmpty.value) tab.value = 'Settings';
  };
  const section = allSections().find(({id}) => id === design.section);
  if (section && hasRuns(section, design.runs)) return openSection(section, design.runs, prepare);
  return openFile((await galleryId(design.file)) || 'new', {prepare});
}
