// The replay's controls. Runs in the report's page, after a constant `replayData`. An element's
// `data-tracks` names, for each attribute that changes, a track of values by view (markup.mjs).
// View 0 is the overview; view i + 1 begins at times[i].
/* global replayData */

/** @type {{duration: number, times: number[], tracks: (string | number)[][]}} */
// @ts-expect-error The page defines it.
const {duration, times, tracks} = replayData;
/** A whole run plays in this many seconds. */
const playTime = 20;

const figure = /** @type {HTMLElement} */ (document.getElementById('architecture'));
const part = (/** @type {string} */ selector) =>
  /** @type {HTMLInputElement} */ (figure.querySelector(selector));
const [slider, playButton, overviewButton] = ['input', '.play', '.overview'].map(part);
const calm = matchMedia('(prefers-reduced-motion: reduce)');
const decimals = Math.max(0, 2 - Math.floor(Math.log10(duration)));

const bindings = [...figure.querySelectorAll('[data-tracks]')].flatMap((element) =>
  (element.getAttribute('data-tracks') ?? '').split(' ').map((pair) => {
    const [attribute, number] = pair.split(':');
    const track = tracks[Number(number)];
    return {element, attribute, track, shown: track[1]};
  }),
);

/** @type {number | null} Null in the overview. */
let now = null;
/** @type {ReturnType<typeof setInterval> | undefined} */
let timer;

/** @param {number} view */
function draw(view) {
  for (const binding of bindings) {
    const {element, attribute, track} = binding;
    let i = 0;
    while (i + 2 < track.length && Number(track[i + 2]) <= view) i += 2;
    const value = track[i + 1];
    if (value === binding.shown) continue;
    binding.shown = value;
    if (attribute === 'text') element.textContent = String(value);
    else if (value === '') element.removeAttribute(attribute);
    else element.setAttribute(attribute, String(value));
  }
}

/** @param {number | null} seconds */
function show(seconds) {
  const time = seconds === null ? null : Math.min(Math.max(seconds, 0), duration);
  now = time;
  draw(time === null ? 0 : times.filter((start) => start <= time).length);
  const length = Number(duration.toPrecision(6));
  const clock = time === null ? `${length}\u00a0s run` : `${time.toFixed(decimals)}\u00a0s`;
  part('.clock').textContent = clock;
  slider.value = String(time ?? 0);
  slider.setAttribute(
    'aria-valuetext',
    `${clock}. ${figure.querySelector('figcaption')?.textContent}`,
  );
  overviewButton.setAttribute('aria-pressed', String(time === null));
  document.dispatchEvent(new CustomEvent('replay', {detail: time}));
}

function pause() {
  clearInterval(timer);
  timer = undefined;
  playButton.textContent = 'Play';
}

function toggle() {
  if (timer !== undefined) return pause();
  if (now === null || now >= duration) show(0);
  const tick = calm.matches ? 1 : 0.05; // with reduced motion: one still picture a second
  playButton.textContent = 'Pause';
  timer = setInterval(() => {
    show((now ?? 0) + (duration * tick) / playTime);
    if (now === duration) pause();
  }, tick * 1000);
}

/** @param {number | null} seconds */
function seek(seconds) {
  pause();
  show(seconds);
}

playButton.addEventListener('click', toggle);
overviewButton.addEventListener('click', () => seek(null));
slider.addEventListener('input', () => seek(Number(slider.value)));
slider.addEventListener('keydown', (event) => {
  const step = {ArrowLeft: -0.01, ArrowRight: 0.01}[event.key]; // browsers differ in their own
  if (step) seek((now ?? 0) + step * duration);
  else if (event.key === ' ') toggle();
  else if (event.key === 'Escape') seek(null);
  else return;
  event.preventDefault();
});
document.addEventListener('seek', (event) => seek(/** @type {CustomEvent} */ (event).detail));
addEventListener('beforeprint', () => seek(null));
part('.replay').hidden = false;
show(null);
