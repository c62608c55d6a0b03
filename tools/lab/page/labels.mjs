// The name of an edit, such as "8 cores" or "w: 3". Plots and lessons use the same definition.
export {labelOf} from '../../report/edits.mjs';
