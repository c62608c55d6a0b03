// Draws space-time diagrams (Lamport 1978): a lane for each process, an arrow for each message.
import {span} from '../words.mjs';
import {colours, fitted, Scene, widthOf} from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Json} Json
 * @typedef {import('./scene.mjs').Point} Point
 * @typedef {import('./scene.mjs').Size} Size
 * @typedef {[lane: string, along: number]} Position in pixels along the time axis
 */

export class Diagram extends Scene {
  /**
   * @param {Size} size
   * @param {(lane: string) => number} across where a lane lies
   * @param {'right' | 'down'} direction of time
   */
  constructor(size, across, direction) {
    super(size);
    this.across = across;
    /** @type {(position: Position, aside?: number) => Point} */
    this.point = ([lane, along], aside = 0) =>
      direction === 'down' ? [across(lane) + aside, along] : [along, across(lane) + aside];
  }

  /** @type {(lane: string, from: number, to: number, colour: string, style?: Json) => void} */
  bar(lane, from, to, colour, style) {
    this.line(this.point([lane, from]), this.point([lane, to]), colour, style);
  }

  /**
   * A message that is `missing` stops short of its receiver, with a cross unless it may yet arrive.
   * @type {(from: Position, to: Position, colour: string, style: Json) => Point[]} its ends
   */
  message(from, to, colour, {weight = 1.2, inset = 0, missing = false, crossed = true}) {
    const side = Math.sign(this.across(to[0]) - this.across(from[0]));
    const start = this.point(from, side * inset);
    const end = this.point(to, -side * (inset + (missing ? 12 : 0)));
    if (missing) this.line(start, end, colour, {weight, dashed: true});
    else this.arrow(start, end, colour, {weight});
    if (missing && crossed) this.cross(end, 3 + weight, colours.bad);
    return [start, end];
  }
}

const firstLane = 44;

/** @type {(lanes: number, step: number) => number} The timeline's lanes are `step` apart. */
export const heightOf = (lanes, step) => 92 + step * (lanes - 1);

/**
 * Time runs to the right. Events are evenly spaced in their order, since microseconds and seconds
 * matter in one picture.
 */
export class Timeline extends Diagram {
  /**
   * @param {Size} size
   * @param {{name: string, label?: string, caption?: string, bare?: boolean}[]} lanes
   *   a bare one has no line
   * @param {Json} trace `messages`, `operations` and `faults`, between `from` and `to`
   * @param {number[]} otherEvents their times
   */
  constructor(size, lanes, trace, otherEvents) {
    const step = (size.height - heightOf(1, 0)) / Math.max(1, lanes.length - 1);
    super(size, (lane) => firstLane + step * lanes.findIndex(({name}) => name === lane), 'right');
    const {messages = [], operations, faults = []} = /** @type {Record<string, Json[]>} */ (trace);
    const events = new Set([
      ...messages.flatMap(({sent, received}) => [sent, received ?? sent]),
      ...operations.flatMap(({invoked, completed}) => [invoked, completed ?? invoked]),
      ...faults.flatMap(({from, to}) => [from, to ?? Infinity]),
      ...otherEvents,
    ]);
    const times = [...events].filter((at) => at >= trace.from && at <= trace.to).sort((a, b) => a - b);
    const widths = lanes.flatMap(({name, label = name, caption = ''}) => [widthOf(label), 0.85 * widthOf(caption)]);
    const left = Math.min(200, Math.max(85, ...widths)) + 12;
    const pitch = (size.width - left - 80) / Math.max(1, times.length - 1);
    this.step = step;
    this.left = left;
    /** @param {number} time */
    this.x = (time) => {
      if (time < trace.from || time > trace.to) return time < trace.from ? left : size.width;
      return left + 36 + pitch * times.findLastIndex((at) => at <= time);
    };
    this.drawFaults(faults);
    this.drawAxis(times, trace.countsEvents);
    for (const {name, label = name, caption = '', bare} of lanes) {
      if (!bare) this.bar(name, left, size.width, colours.faint);
      this.text([0, this.across(name) - (caption ? 6 : 0)], fitted(label, 200), {bold: true});
      this.text([0, this.across(name) + 8], fitted(caption, 235), {fill: colours.dim, size: 11});
    }
  }

  /** Faults that begin at one place share a label. @param {Json[]} faults */
  drawFaults(faults) {
    const shown = faults.filter(({from, to}) => this.x(from) < this.width && this.x(to ?? Infinity) > this.left);
    const joined = shown.map((fault) => {
      const together = shown.filter(({from}) => this.x(from) === this.x(fault.from));
      return {...fault, label: together.map(({label}) => label).join(' + ')};
    });
    this.shade(joined, this.x, 18, this.height - 20);
  }

  /** @param {number[]} times @param {boolean} countsEvents instead of seconds */
  drawAxis(times, countsEvents) {
    const [y, style] = [this.height - 20, {fill: colours.dim, size: 11}];
    this.text([0, y + 12], countsEvents ? 'event number' : 'time, not to scale', style);
    this.arrow([this.left, y], [this.width - 1, y], colours.dim, {weight: 1});
    let [free, previous] = [0, ''];
    for (const at of times) {
      const since = at - times[0];
      const later = since >= 0.1 && since < 1 ? `${(1e3 * since).toFixed(1)} ms` : span(since);
      const text = countsEvents ? `${at}` : since === 0 ? `${at.toFixed(3)} s` : `+${later}`;
      if (this.x(at) < free || text === previous) continue;
      [free, previous] = [this.x(at) + 70, text];
      this.line([this.x(at), y], [this.x(at), y + 4], colours.dim, {weight: 1});
      this.text([this.x(at), y + 12], text, {align: 'center', ...style});
    }
  }

  /** @type {(names: string[], colourOf: (name: string) => string) => void} below the axis */
  legend(names, colourOf) {
    let left = Infinity;
    for (const name of names) {
      if (left + widthOf(name) + 10 > this.width) {
        left = this.left;
        this.height += 20;
      }
      this.dot([left, this.height - 6], 5, colourOf(name));
      this.text([left + 10, this.height - 6], name);
      left += widthOf(name) + 30;
    }
  }

  /** @type {(message: Json, colour: string, style?: Json) => Point[]} its ends */
  send({from, to, sent, received}, colour, style) {
    const missing = received === null;
    const arrival = missing ? this.x(sent) + 36 : this.x(received);
    return this.message([from, this.x(sent)], [to, arrival], colour, {...style, missing});
  }

  /** @type {(operation: Json, text: string, fill: string, side: number) => void} -1 is above */
  operation({lane, invoked, completed}, text, fill, side) {
    const [start, end] = [this.x(invoked), this.x(completed ?? Infinity)];
    this.bar(lane, start, Math.max(end, start + 2), fill, {weight: 10});
    const middle = Math.min((start + end) / 2, this.width - 0.55 * widthOf(text));
    const places = [side, -side].map((each) => this.point([lane, middle], 15 * each));
    const style = {fill, bold: true, size: 13, align: 'center'};
    if (!this.annotate(places, text, style)) this.text(places[0], text, style);
  }

  /**
   * Writes a text beside the first possible point, clear of lines and other texts.
   * @type {(points: Point[], text: string, style: Json, reach?: number) => boolean} if it fits
   */
  annotate(points, text, style, reach = 15) {
    const half = widthOf(text) / 2 + 2;
    for (let shift = 0; shift < half + reach; shift += 3) {
      for (const [at, y] of points) {
        for (const x of [at + shift, at - shift]) {
          if (x - half < this.left || x + half > this.width) continue;
          if (this.isCrossed([x - half, y], 2 * half)) continue;
          if (this.label([x, y], text, {...style, align: 'center'})) return true;
        }
      }
    }
    return false;
  }

  /** @type {(ends: Point[], text: string, style: Json) => boolean} between two lanes, if it fits */
  annotateArrow([[x, y], [x2, y2]], text, style) {
    const slope = (x2 - x) / (y2 - y);
    const first = Math.floor((Math.min(y, y2) - firstLane) / this.step);
    const points = [this.step / 2, 17, this.step - 17].flatMap((offset) =>
      Array.from({length: Math.ceil(Math.abs(y2 - y) / this.step)}, (_, i) => {
        const level = firstLane + (first + i) * this.step + offset;
        return /** @type {Point} */ ([x + slope * (level - y), level]);
      }),
    );
    return this.annotate(points, text, style, (style.bold ? 50 : 15) + 8 * Math.abs(slope));
  }
}
