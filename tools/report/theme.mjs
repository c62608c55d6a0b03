// How all charts look. Colours are those of Okabe and Ito (2008), which people with any kind of
// colour vision can tell apart; lines also differ in their dashes, so that they survive a
// black-and-white printer.
export const palette = [
  '#0072B2',
  '#D55E00',
  '#009E73',
  '#CC79A7',
  '#E69F00',
  '#56B4E9',
  '#000000',
];
export const dashes = [
  [1, 0],
  [6, 3],
  [2, 2],
  [8, 3, 2, 3],
  [4, 2],
  [1, 3],
  [10, 4],
];
export const shapes = ['circle', 'square', 'triangle-up', 'cross', 'diamond', 'triangle-down'];
/** From little to much: one hue, lighter to darker, so that it survives a printer too. */
export const sequential = ['#eaf3fa', '#9cc7e3', '#3b8fc4', '#00518a', '#00284a'];
export const good = '#009E73';
export const bad = '#D55E00';
export const faultShade = '#999999';

const font = 'system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif';

export const config = {
  background: '#ffffff',
  font,
  padding: 8,
  view: {stroke: null},
  title: {
    anchor: 'start',
    fontSize: 15,
    fontWeight: 600,
    subtitleFontSize: 12,
    subtitleColor: '#555555',
    offset: 12,
    subtitlePadding: 4,
  },
  axis: {
    labelFontSize: 11,
    titleFontSize: 12,
    titleFontWeight: 400,
    titlePadding: 8,
    gridColor: '#e6e6e6',
    domainColor: '#888888',
    tickColor: '#888888',
    titleColor: '#333333',
    labelColor: '#333333',
  },
  legend: {
    orient: 'bottom',
    title: null,
    labelFontSize: 12,
    symbolStrokeWidth: 2.5,
    symbolSize: 100,
    columnPadding: 18,
    symbolOpacity: 1,
    columns: 3,
    labelLimit: 260,
  },
  line: {strokeWidth: 2},
  range: {category: palette},
};

/** The same, with a legend of so many names in rows that are equally long. */
export function configOf(names) {
  const columns = Math.ceil(names.length / Math.ceil(names.length / config.legend.columns)) || 1;
  return {...config, legend: {...config.legend, columns}};
}

export const schema = 'https://vega.github.io/schema/vega-lite/v6.json';

/** A title that wraps: Vega does not break lines by itself. */
export function wrapped(text, width = 88, blank = / /) {
  const lines = [];
  let line = '';
  for (const word of text.split(blank)) {
    if (line !== '' && line.length + word.length + 1 > width) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return [...lines, line];
}

/**
 * Breaks between the largest phrases that fit, if that takes at most `spare` more lines.
 * @param {string} text @param {number} width
 */
export function inPhrases(text, width, spare = 0) {
  const plain = wrapped(text, width);
  const fitting = [/(?<=[:;]) /, /(?<=[:;]) | (?=(?:and|to|but|from) )/, /(?<=[:;,]) | (?=(?:for|with|after) )/]
    .map((blank) => wrapped(text, width, blank))
    .find((lines) => lines.length <= plain.length + spare && lines.every(({length}) => length <= width));
  return fitting ?? plain;
}

/** The head of a chart: what is drawn, and below it how to read it. */
export const titled = (text, subtitle) => ({
  text: inPhrases(text, 88),
  subtitle: inPhrases(subtitle, 125),
});

/** A legend in which long names take several lines, since on a phone one has no room for them. */
export const inLines = (names, labels = names) => ({
  labelExpr: `(${JSON.stringify(Object.fromEntries(names.map((name, i) => [name, wrapped(labels[i], 28)])))})[datum.label]`,
});

/** Colour and dash by series, by their places in `order`; one alone needs no legend. */
export function bySeries(names, order = names) {
  // When the colours repeat, they do so with other dashes.
  const scale = (range, shift = 0) => ({
    domain: names,
    range: names
      .map((name) => order.indexOf(name))
      .map((i) => range[(i + shift * Math.floor(i / range.length)) % range.length]),
  });
  // The symbol is a line, also where points lie on it, and long enough for its dashes.
  const legend =
    names.length > 1 ? {...inLines(names), symbolType: 'stroke', symbolSize: 300} : null;
  return {
    color: {field: 'series', type: 'nominal', scale: scale(palette), sort: null, legend},
    strokeDash: {field: 'series', type: 'nominal', scale: scale(dashes, 1), sort: null, legend},
  };
}
