// Ranks texts for a query with BM25F.

const stopWords = new Set(
  `a about achieve an and are as at avoid be between but by can could deal describe design did
  difference do does each ensure explain for from get give go goes good handle happen happens has
  have how i if implement in into is it its like me mean my need of on or other our rather s should
  so some system than that the their them then there they this to us use useful using versus vs was
  way we what when where which while who why will with work works would you your`.split(/\s+/),
);

/** @type {(word: string) => string} Makes one term of "caches", "cached" and "caching". */
const stem = (word) =>
  word
    .replace(/(?<=...)iz/, 'is')
    .replace(/(?<=..)ie[sd]$/, 'y')
    .replace(/(?<=..[^s])s$/, '')
    .replace(/(?<=...)(ing|ed)$|(?<=....)(ion|er|ly)$/, '')
    .replace(/(?<=...)(e|y)$/, '')
    .replace(/(?<=...en)c$/, 't')
    .replace(/(?<=.....)at?$/, '')
    .replace(/(?<=..)(\D)\1$/, '$1');

/** @type {(text: string) => string[]} */
const wordsOf = (text) =>
  (text.toLowerCase().match(/[a-z\d]+/g) ?? []).filter((word) => !stopWords.has(word));

/** @type {(text: string) => string[]} */
export const stemsOf = (text) => wordsOf(text).map(stem);

/** @type {(text: string) => string[]} Joined pairs match phrases and compound words. */
const termsOf = (text) =>
  wordsOf(text).flatMap((word, i, all) =>
    ['', ...new Set(i > 0 ? [all[i - 1], stem(all[i - 1])] : [])].map(
      (before) => before + stem(word),
    ),
  );

/** @type {WeakMap<object, {weight: number, texts: string[][], meanLength: number}[]>} */
const indexes = new WeakMap();

/** The lab searches the same items at each key press. @param {Record<string, any>[]} items */
function indexOf(items) {
  const fields =
    indexes.get(items) ??
    Object.entries({headings: 4, summary: 1.5, body: 0.4}).map(([name, weight]) => {
      const texts = items.map((item) => termsOf(item[name]));
      return {
        weight,
        texts,
        meanLength: texts.reduce((sum, text) => sum + text.length, 0) / texts.length,
      };
    });
  indexes.set(items, fields);
  return fields;
}

/**
 * The items that match, best first. Those that score under 40 % of the best are left out.
 * @template {{headings: string, summary: string, body: string}} T
 * @param {T[]} items
 * @param {string} query
 * @returns {{found: T[], unknown: string[]}} with the words that no item has
 */
export function search(items, query) {
  const fields = indexOf(items);
  const scores = items.map(() => 0);
  const known = new Set();
  for (const term of new Set(termsOf(query))) {
    const counts = items.map((_, i) =>
      fields.reduce(
        (sum, {weight, texts, meanLength}) =>
          sum +
          (weight * texts[i].filter((each) => each === term).length) /
            (0.75 + (0.25 * texts[i].length) / meanLength),
        0,
      ),
    );
    const matches = counts.filter(Boolean).length;
    if (matches > 0) known.add(term);
    const weight =
      Math.log(1 + items.length / (matches + 3)) * (stemsOf(query).includes(term) ? 1 : 0.4);
    counts.forEach((count, i) => (scores[i] += (weight * count) / (count + 2)));
  }
  const cutOff = 0.4 * Math.max(...scores);
  return {
    found: [...items.keys()]
      .filter((i) => scores[i] > cutOff)
      .sort((a, b) => scores[b] - scores[a])
      .map((i) => items[i]),
    unknown: wordsOf(query).filter((word) => !known.has(stem(word))),
  };
}

/** @type {(declined: string[], query: string) => string} The reply, if it asks for one of them. */
export function refusalOf(declined, query) {
  const topic = declined.find((each) =>
    stemsOf(each).every((word) => stemsOf(query).includes(word)),
  );
  return topic ? `${topic} is not simulated: faultline models load, latency and faults.` : '';
}

/** @type {<T>(items: T[], key: keyof T) => T[]} Keeps the first item with each value of `key`. */
export const firstOfEach = (items, key) =>
  items.filter((item, i) => items.findIndex((each) => each[key] === item[key]) === i);
