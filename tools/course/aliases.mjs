// The aliases of metrics. A browser cannot read their file, so the lab serves its own such module.
export {aliases} from '../report/metrics.mjs';
