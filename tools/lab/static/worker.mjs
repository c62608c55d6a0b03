// A Web Worker that runs one command.
import {runProgram} from '../../web/engine.mjs';
// @ts-expect-error: The WebAssembly build writes this module.
import createModule from '../../web/module.mjs';

onmessage = async ({data: {outputs, ...run}}) => {
  try {
    const {status, files} = await runProgram({
      ...run,
      createModule,
      onOutput: (/** @type {string} */ line) => postMessage({line}),
      onError: (/** @type {string} */ line) => postMessage({line, isError: true}),
    });
    const written = /** @type {string[]} */ (outputs)
      .filter((name) => `out/${name}` in files)
      .map((name) => [name, new TextDecoder().decode(files[`out/${name}`])]);
    postMessage({status, files: Object.fromEntries(written)});
  } catch (error) {
    postMessage({failure: String(error)});
  }
};
