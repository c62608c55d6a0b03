// The format of a shared link, which docs/reference/tools/lab.md describes. Links outlive releases.
import {isObject, parse} from '../editor/text.mjs';
import {variantsOf} from '../variants.mjs';

/**
 * @typedef {object} Design
 * @property {string} text  The scenario.
 * @property {string} [file]  The scenario of the gallery that it started from.
 * @property {string} [section]  The id of a lesson's section.
 * @property {string[][]} [runs]  Which runs of that section are shown.
 * @property {import('../variants.mjs').Comparison | null} [comparison]
 */

const marker = '#design=';
const version = 1;
export const maxBytes = 1_000_000;

export const isLink = (/** @type {string} */ address) => address.includes(marker);

/** @param {Design} design @returns {Promise<string>} The fragment, with its "#". */
export async function encodeLink(design) {
  if (!parse(design.text)) throw new Error('Correct the JSON first, or undo.');
  const json = new Blob([JSON.stringify(design)]);
  if (json.size > maxBytes) {
    throw new Error('A link holds at most 1 MB. Send the scenario as a file, from Export.');
  }
  const packed = new Response(json.stream().pipeThrough(new CompressionStream('deflate')));
  const bytes = new Uint8Array(await packed.arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return `${marker}${version}.${base64.replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '')}`;
}

/** @param {string} data @returns {Promise<string | null>} Null if it exceeds the limit. */
async function unpack(data) {
  const binary = atob(data.replace(/-/g, '+').replace(/_/g, '/'));
  const bytes = Uint8Array.from(binary, (letter) => letter.charCodeAt(0));
  let [offset, size] = [0, 0];
  // A chunk is inflated whole, to up to 1,000 times its size, so the chunks must be small.
  const packed = new ReadableStream({
    pull(stream) {
      stream.enqueue(bytes.slice(offset, (offset += 1024)));
      if (offset >= bytes.length) stream.close();
    },
  });
  const reader = packed.pipeThrough(new DecompressionStream('deflate')).getReader();
  const chunks = [];
  while (size <= maxBytes) {
    const {value, done} = await reader.read();
    if (done) return new Blob(chunks).text();
    chunks.push(value);
    size += value.length;
  }
  return null;
}

/** @param {string} json @returns {Design} */
function designOf(json) {
  const {text, file, section, runs, comparison = null} = JSON.parse(json);
  const isValid =
    parse(text) &&
    (comparison === null || isObject(comparison)) &&
    variantsOf(text, comparison).every(({label}) => typeof label === 'string');
  if (!isValid) throw new TypeError('not a design');
  return {text, file, section, runs, comparison};
}

/** `file`, `section` and `runs` are still to be looked up. @param {string} link */
export async function decodeLink(link) {
  const [, format, data = ''] = /^([1-9]\d*)\.([^]*)/.exec(link.split(marker)[1]) ?? [];
  if (Number(format) > version) {
    throw new Error('This link is from a newer faultline. Upgrade, or ask for the scenario file.');
  }
  try {
    const json = await unpack(data);
    if (json !== null) return designOf(json);
  } catch (cause) {
    throw new Error('This link is cut off or damaged. Ask for the whole link again.', {cause});
  }
  throw new Error('This link unpacks to over 1 MB, the limit. Ask for the scenario file.');
}

const pinMarker = '\n// Pinned in faultline lab: ';

/** A saved file has its pin in a last comment, so it remains a scenario for every release.
 * @param {Design['comparison']} comparison */
export const pinOf = (comparison) =>
  comparison && 'pinned' in comparison ? `${pinMarker}${JSON.stringify(comparison)}\n` : '';

/** Separates a file's scenario from that comment. A damaged pin stays a comment.
 * @param {string} whole */
export function splitPin(whole) {
  const [pin = '', json = ''] = new RegExp(`${pinMarker}(.*)\\s*$`).exec(whole) ?? [];
  try {
    const own = JSON.parse(json);
    const {comparison = null} = designOf(JSON.stringify({text: own.pinned, comparison: own}));
    return {text: whole.slice(0, -pin.length), pin, comparison};
  } catch {
    return {text: whole, pin: '', comparison: null};
  }
}
