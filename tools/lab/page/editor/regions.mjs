// The control for the regions of a design.
import {useSignal} from '@preact/signals';
import {html} from 'htm/preact';

import {tool} from '../api.mjs';
import {jobOf} from '../panels/task.mjs';
import {editAll, lastResult, scenario, text, toast, withEdits} from '../state.mjs';
import {design} from './design.mjs';
import {defaultAt} from './effective.mjs';
import {Field} from './field.mjs';

/** @typedef {[import('./text.mjs').Path, unknown][]} Edits */

/** Clients that are beside every node stay so, as they do without "from". @returns {Edits} */
function spreadClients() {
  const {services = {}} = lastResult.value?.architecture ?? {};
  const nodes = Object.values(services).flatMap((service) => service.nodes ?? []);
  const isEverywhere = (/** @type {unknown[]} */ from) =>
    nodes.every(({region, zone}) => from.includes(region) || from.includes(`${region}/${zone}`));
  return Object.entries(design.value.workloads)
    .filter(([, workload]) => nodes.length > 0 && isEverywhere([workload?.from].flat()))
    .map(([name]) => [['workloads', name, 'from'], undefined]);
}

/**
 * Without "nodes", a store has a node in every zone. As on the command line, only a ring grows so.
 * A ring with replicas in each region keeps its nodes per region, or each node would get all keys.
 * @param {number} regions @returns {Edits}
 */
function keptSizes(regions) {
  const {architecture, result} = lastResult.value ?? {};
  return Object.entries(design.value.services).flatMap(([name, own]) => {
    const {model, groups, nodes} = architecture?.services[name] ?? {};
    if (model === 'quorum' && own.nodes && !own.on && typeof result?.as_run.services[name].replicas === 'object') {
      const before = new Set(nodes.map((/** @type {any} */ {region}) => region)).size;
      return [[['services', name, 'nodes'], Math.ceil(own.nodes / before) * regions]];
    }
    const isKept = result?.consistency?.[name] && model !== 'quorum' && groups === 1 && !own.nodes;
    return isKept ? [[['services', name, 'nodes'], Math.max(nodes.length, regions)]] : [];
  });
}

/** The program applies --regions, and refuses what the design does not fit. */
export function Regions() {
  const refusal = useSignal({text: '', message: ''});
  const path = ['topology', 'regions'];
  const names = Object.keys(scenario.value.topology?.regions ?? defaultAt(path) ?? {});
  async function onSet(/** @type {unknown} */ typed) {
    const [original, edits] = [text.value, spreadClients()];
    try {
      const job = {...jobOf(withEdits(edits)), regions: String(typed)};
      const {topology} = (await tool('regions', job)).json;
      if (text.value !== original) return toast('The design has changed. Set the regions again.');
      const sizes = keptSizes(Object.keys(topology.regions).length);
      editAll([...edits, ...sizes, [path, topology.regions]]);
    } catch (/** @type {any} */ error) {
      const [{pointer = '', message}] = error.problems ?? [error];
      refusal.value = {text: original, message: `${pointer} ${message}`};
    }
  }
  return html`<${Field} path=${path} label="regions" value=${names.join(', ')} required
      help="1 to 5 regions, or their names with commas" onSet=${onSet} />
    ${refusal.value.text === text.value &&
    html`<p class="ed-error" role="alert">${refusal.value.message}</p>`}`;
}
