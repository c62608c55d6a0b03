// Makes a page fit its screen: draws its charts again, with tooltips, and lets rows of tables
// become cards. Keeps a cursor in charts over time at the moment of the replay. Runs in the
// browser, where `specs` holds each chart's Vega-Lite by the id of its figure.
const pen = document.createElement('canvas').getContext('2d');

const charts = Object.entries(specs).map(([name, spec]) => ({
  spec,
  place: document.querySelector(`#${CSS.escape(name)} .chart`),
  width: 0,
  view: null,
}));

/** The second that the replay shows, or null. */
let moment = null;

/** Where a chart's time 0 is, in pixels from the left of its place. */
const leftOf = ({view, spec}) => view.origin()[0] + spec.config.padding;

function moveCursor(chart) {
  const {view, place, spec} = chart;
  if (view === null || !spec.usermeta?.overTime) return;
  let cursor = place.querySelector('.cursor');
  if (cursor === null) {
    cursor = place.appendChild(document.createElement('div'));
    cursor.className = 'cursor';
  }
  cursor.hidden = moment === null;
  if (moment === null) return;
  const frame = place.getBoundingClientRect();
  const axes = [...place.querySelectorAll('.role-axis-domain line')].map((line) =>
    line.getBoundingClientRect(),
  );
  const top = Math.min(...axes.map((box) => box.top));
  cursor.style.left = `${leftOf(chart) + view.scale('x')(moment)}px`;
  cursor.style.top = `${top - frame.top}px`;
  cursor.style.height = `${Math.max(...axes.map((box) => box.bottom)) - top}px`;
}

document.addEventListener('replay', ({detail}) => {
  moment = detail;
  charts.forEach(moveCursor);
});

for (const chart of charts.filter(({spec}) => spec.usermeta?.overTime)) {
  chart.place.addEventListener('click', ({clientX}) => {
    if (chart.view === null) return;
    const scale = chart.view.scale('x');
    const seconds = scale.invert(
      clientX - chart.place.getBoundingClientRect().left - leftOf(chart),
    );
    const [from, to] = scale.domain();
    if (seconds < from || seconds > to) return;
    document.dispatchEvent(new CustomEvent('seek', {detail: seconds}));
  });
}

/** Draws a chart if it is in sight and its width has changed. If that fails, its picture stays. */
async function draw(chart) {
  const {place} = chart;
  const width = place.parentElement.clientWidth;
  if (chart.spec.usermeta?.fixed) return;
  if (place.closest('details:not([open])') || width === chart.width) return;
  chart.width = width;
  const spec = (width < 560 && chart.spec.usermeta?.narrow) || chart.spec;
  const before = place.innerHTML;
  chart.view?.finalize();
  chart.view = null;
  try {
    const options = {renderer: 'svg', actions: false};
    chart.view = (await vegaEmbed(place, fitted(spec, width), options)).view;
    moveCursor(chart);
  } catch {
    place.innerHTML = before;
  }
}

let drawing = Promise.resolve();

function fit() {
  arrange();
  const main = document.querySelector('main');
  main.ariaBusy = 'true';
  for (const chart of charts) drawing = drawing.then(() => draw(chart));
  const last = drawing;
  last.then(() => (main.ariaBusy = String(drawing !== last)));
}

/** A link to something folded unfolds it. */
function unfold(hash) {
  const target = hash.length > 1 && document.getElementById(decodeURIComponent(hash.slice(1)));
  for (let at = target; at; at = at.parentElement) {
    if (at.localName === 'details') at.open = true;
  }
}

/** On a narrow screen rows of a table become cards where its columns have no room. */
function arrange() {
  for (const table of document.querySelectorAll('table')) {
    table.classList.remove('cards');
    const room = table.parentElement.clientWidth;
    if (room > 700 || table.offsetWidth <= room) continue;
    table.classList.add('cards');
    // As many cells side by side as the widest of them lets there be.
    table.style.removeProperty('--cell');
    const cells = [...table.querySelectorAll('tbody td:not(:first-child, :empty, .bar)')];
    cells.forEach((cell) => (cell.style.width = 'max-content'));
    const widest = Math.max(0, ...cells.map((cell) => cell.offsetWidth));
    cells.forEach((cell) => (cell.style.width = ''));
    table.style.setProperty('--cell', `${widest}px`);
  }
}

unfold(location.hash);
fit();
addEventListener('resize', fit);
document.addEventListener('toggle', fit, true);
document.addEventListener('click', ({target}) => unfold(target.closest('a')?.hash ?? ''));

function fitted(spec, width) {
  const {font, title, legend, padding, axis} = spec.config;
  const room = width - 2 * padding;
  // A legend may add to the names of its scale: see inLines() of theme.mjs.
  const labelsOf = (encoding) => [
    ...[encoding?.scale?.domain ?? []].flat(),
    ...Object.values(
      JSON.parse(/^\((\{.*\})\)/.exec(encoding?.legend?.labelExpr)?.[1] ?? '{}'),
    ).flat(),
  ];
  const longest = (channel, size) => {
    const names = (spec.vconcat ?? [spec])
      .flatMap((panel) => panel.layer ?? [panel])
      .flatMap((layer) => labelsOf(layer.encoding?.[channel]))
      .filter((name) => typeof name === 'string');
    return Math.max(0, ...names.map((label) => measured(label, size, font)));
  };
  const mostOfRows = Math.min(spec.config.axisY?.labelLimit ?? 0, 0.4 * room);
  const rows = Math.min(mostOfRows, longest('y', axis.labelFontSize)); // left of the legend
  const symbol = 45; // beside each label, with the room between columns
  const columns = Math.floor(
    (room - rows - (spec.vconcat ? 60 : 0)) / (longest('color', legend.labelFontSize) + symbol),
  );
  const titled = (own) =>
    own && {
      title: {
        ...own,
        // From the left edge: the labels of rows may leave the plot itself narrow.
        frame: 'bounds',
        text: wrapped(own.text, room, title.fontSize, font, title.fontWeight),
        ...(own.subtitle && {subtitle: wrapped(own.subtitle, room, title.subtitleFontSize, font)}),
      },
    };
  const axisRoom = spec.usermeta?.axisRoom ?? 70; // Vega does not fit panels into a width
  const sized = spec.vconcat
    ? {
        vconcat: spec.vconcat.map((panel) => ({
          ...panel,
          ...titled(panel.title),
          width: room - axisRoom,
        })),
      }
    : {width, autosize: {type: 'fit-x', contains: 'padding'}};
  return {
    ...spec,
    ...sized,
    ...titled(spec.title),
    config: {
      ...spec.config,
      ...(mostOfRows > 0 && {axisY: {...spec.config.axisY, labelLimit: mostOfRows}}),
      legend: {
        ...legend,
        columns: Math.max(1, Math.min(legend.columns, columns)),
        labelLimit: Math.min(legend.labelLimit, room - rows - symbol),
      },
    },
  };
}

/** How wide a text is, in pixels. */
function measured(text, size, font, weight = 400) {
  pen.font = `${weight} ${size}px ${font}`;
  return pen.measureText(text).width;
}

function wrapped(lines, room, size, font, weight) {
  return lines
    .join(' ')
    .split(' ')
    .reduce((all, word) => {
      const last = all.length - 1;
      const longer = `${all[last]} ${word}`;
      if (last >= 0 && measured(longer, size, font, weight) <= room) all[last] = longer;
      else all.push(word);
      return all;
    }, []);
}
