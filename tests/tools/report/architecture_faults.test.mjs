import assert from 'node:assert/strict';
import test from 'node:test';

import {faultsOf, isBridged, isCutOff} from '../../../tools/report/architecture/faults.mjs';

test('a partition with a bridge outlines both ends, and a full one is a line', () => {
  const hosts = ['a', 'b', 'c'];
  const rows = hosts.map((host) => ({hosts: [host]}));
  const drawn = (...sides) => {
    const fault = {label: 'cut', kind: 'partition', what: '', from: 0, to: 1, sides};
    const [{split}] = faultsOf({faults: [fault]}, hosts.map((host) => ({name: host, host})));
    return [isBridged(split, rows), hosts.filter((host) => isCutOff([split], host, rows))];
  };
  assert.deepEqual(drawn(['a'], ['b']), [true, ['a', 'b']]);
  assert.deepEqual(drawn(['a'], ['b', 'c']), [false, []]);
});
