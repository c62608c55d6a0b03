// Writes docs/lab.png, after `tools/setup full`: node tools/website/screenshot.mjs
import {join} from 'node:path';

import {closeBrowser, openPage, root, startLab} from '../../tests/tools/lab/lab.mjs';

const args = 'lb+app+redis+postgres --load 2x --crash redis --set /name=Shop'.split(' ');
const lab = await startLab({args});
const page = await openPage(lab.url);
await page.setViewportSize({width: 1600, height: 860});
await page.waitForSelector('body[data-state=done]');
await page.getByRole('slider', {name: 'Time'}).fill('20');
await page.getByRole('slider', {name: 'Time'}).blur();
await page.getByText('At 20.0 s').waitFor();
await page.screenshot({path: join(root, 'docs/lab.png'), animations: 'disabled'});
await closeBrowser();
await lab.stop();
