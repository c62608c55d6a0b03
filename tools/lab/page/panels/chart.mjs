// A chart of the report, without its title. panels.css adapts its colours to the dark theme.
import {html} from 'htm/preact';
import {useEffect, useRef} from 'preact/hooks';
import {parse, View} from 'vega';
import {compile} from 'vega-lite';

import {withSafeLabels} from '../../../report/labels.mjs';

/**
 * `specIn` gives a chart of several panels for a size, since Vega fits only one.
 * @param {{spec?: any, specIn?: (width: number, height: number) => any}} props
 */
export function Chart({spec, specIn}) {
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    const container = /** @type {HTMLElement} */ (element.current);
    const {clientWidth: width, clientHeight: height} = container;
    const sized = specIn
      ? withSafeLabels(specIn(width, height))
      : {...spec, title: undefined, width, height, autosize: {type: 'fit', contains: 'padding'}};
    const fitted = compile({...sized, background: 'transparent'});
    const view = new View(parse(fitted.spec), {renderer: 'svg', container});
    view.runAsync();
    return () => view.finalize();
  }, [spec]);
  return html`<div class="sheet-chart" ref=${element} />`;
}
