// Writes docs/lab.png, after `tools/setup full`: node tools/website/screenshot.mjs
import {join} from 'node:path';

import {closeBrowser, openPage, root, startLab} from '../../tests/tools/lab/lab.mjs';

const lab = await startLab();
const page = await openPage(`${lab.url}#open=cap%23cap-availability-or-consistency`);
await page.waitForSelector('body[data-state=done] .lesson-figure svg');
await page.screenshot({path: join(root, 'docs/lab.png'), animations: 'disabled'});
await closeBrowser();
await lab.stop();
