// A place is what the lab can open by an id: the gallery, a lesson's section, or a scenario.
import {computed} from '@preact/signals';

import {allSections, openSection} from './lesson/entry.mjs';
import {openScenario} from './setups.mjs';
import {file, lesson, openFile} from './state.mjs';

export const gallery = 'gallery';
export const place = computed(() => lesson.value?.section.id ?? file.value?.id ?? gallery);

/**
 * @param {string} id @param {string[][]} [runs]  The runs that a section shows.
 * @param {boolean} [discards]  Without asking about edits.
 */
export function goTo(id, runs, discards) {
  const section = allSections().find((each) => each.id === id);
  if (section) return openSection(section, runs, undefined, discards);
  return id === gallery ? openFile(null, {discards}) : openScenario(id, discards);
}
