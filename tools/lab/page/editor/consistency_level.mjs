// The control for the consistency level of a store.
import {html} from 'htm/preact';

import {editAll} from '../state.mjs';
import {design} from './design.mjs';
import {defaultAt, shapeFor} from './effective.mjs';
import {Field} from './field.mjs';

/** Sets both quorums of a store, as CL does. @param {{service: string, label?: string}} props */
export function ConsistencyLevel({service, label = 'consistency level'}) {
  const paths = ['read_quorum', 'write_quorum'].map((key) => ['services', service, key]);
  const levels = shapeFor(paths[0]).choices.filter((level) => level !== 'majority');
  const {read_quorum: read, write_quorum: write} = design.value.services[service];
  const mixed = `R=${read ?? defaultAt(paths[0])}, W=${write ?? defaultAt(paths[1])}`;
  return html`<${Field} path=${paths[0]} label=${label} options=${levels}
    value=${read === write ? read : mixed} help="the replicas that reads and writes wait for"
    onSet=${(/** @type {unknown} */ level) => editAll(paths.map((path) => [path, level]))} />`;
}
