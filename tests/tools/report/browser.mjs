// One headless Chromium with one tab, driven over the DevTools protocol on a pipe.
import {spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {pathToFileURL} from 'node:url';

/** The browser's program. CHROMIUM=none skips the tests that need one. */
export const chromium = process.env.CHROMIUM ?? 'chromium';

/** Why tests that need a browser are skipped, or false. */
export const noBrowser = spawnSync(chromium, ['--version']).error
  ? 'needs Chromium, as in tools/test --ci'
  : false;

/** @param {string} profile a folder for the browser's own files */
export async function startBrowser(profile) {
  const child = spawn(
    chromium,
    [
      ...['--headless', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []), // it would not start
      ...[`--user-data-dir=${profile}`, '--remote-debugging-pipe'],
    ],
    {stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe']},
  );
  const exited = once(child, 'exit');
  const waiting = new Map();
  const errors = [];
  let received = '';
  child.stdio[4].setEncoding('utf8').on('data', (chunk) => {
    const messages = (received + chunk).split('\0');
    received = messages.pop();
    for (const message of messages.map((text) => JSON.parse(text))) {
      if (message.method === 'Runtime.exceptionThrown') {
        errors.push(message.params.exceptionDetails.exception.description);
      }
      waiting.get(message.id ?? message.method)?.(message);
    }
  });
  const next = (key) =>
    Promise.race([
      new Promise((resolve) => waiting.set(key, resolve)),
      exited.then(() => ({error: {message: 'chromium has ended'}})),
    ]);
  const tab = {};
  let id = 0;
  async function send(method, params = {}) {
    const reply = next(++id);
    child.stdio[3].write(`${JSON.stringify({id, method, params, ...tab})}\0`);
    const {result, error} = await reply;
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  }
  const {targetId} = await send('Target.createTarget', {url: 'about:blank'});
  Object.assign(tab, await send('Target.attachToTarget', {targetId, flatten: true}));
  await send('Page.enable');
  await send('Runtime.enable');

  /** The value of an expression in the page; a promise is awaited. */
  async function evaluate(expression) {
    const options = {expression, awaitPromise: true, returnByValue: true};
    const {result, exceptionDetails} = await send('Runtime.evaluate', options);
    if (exceptionDetails) throw new Error(exceptionDetails.exception.description);
    return result.value;
  }

  /** Waits until the page has seen what changed, and has drawn its charts. */
  const settle = () =>
    evaluate(`(async () => {
      const frame = () => new Promise(requestAnimationFrame);
      await frame();
      do await frame(); while (document.querySelector('main').ariaBusy === 'true');
    })()`);

  const resize = (width, height = 768) =>
    send('Emulation.setDeviceMetricsOverride', {
      width,
      height,
      deviceScaleFactor: 1,
      mobile: false,
    });

  return {
    send,
    evaluate,
    settle,
    resize,
    /** Uncaught exceptions of all pages so far. */
    errors,
    emulate: (scheme, media = 'screen') =>
      send('Emulation.setEmulatedMedia', {
        media,
        features: [{name: 'prefers-color-scheme', value: scheme}],
      }),
    async open(path) {
      const loaded = next('Page.loadEventFired');
      await send('Page.navigate', {url: pathToFileURL(path).href});
      await loaded;
      await settle();
    },
    async press(key) {
      const codes = {
        Tab: {windowsVirtualKeyCode: 9},
        Enter: {windowsVirtualKeyCode: 13, text: '\r'},
      };
      for (const type of ['keyDown', 'keyUp']) {
        await send('Input.dispatchKeyEvent', {type, key, ...codes[key]});
      }
    },
    async close() {
      child.stdio[3].write(`${JSON.stringify({id: ++id, method: 'Browser.close'})}\0`);
      await exited;
    },
  };
}
