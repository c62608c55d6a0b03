// The entry of the bundle. Browser tests cannot import a bundled module, so they get these two.
import '../page/main.mjs';

import * as api from '../page/api.mjs';
import * as state from '../page/state.mjs';

Object.assign(globalThis, {labModules: {api, state}});
