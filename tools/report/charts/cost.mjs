// The monthly bill, by service and item.
import {config, palette} from '../theme.mjs';
import {colourBy, framed, rowAxis} from './spec.mjs';

/** @typedef {Record<string, any>} Json */

/** These columns of a bill have the same colours in every chart. */
const items = ['compute', 'storage', 'requests', 'cross-zone', 'cross-region', 'internet'];

/**
 * @param {Json} run
 * @returns {Json | null} null without a bill
 */
export function costByService({result, page}) {
  if (!page?.bill) return null;
  /** @type {{columns: string[], rows: Json[]}} */
  const {columns, rows} = page.bill;
  const services = rows.filter(({metric}) => metric !== 'cost.monthly');
  const values = services.flatMap(({title: service, cells}) =>
    items.flatMap((item, order) => {
      const {value: amount, text: cost} = cells[columns.indexOf(item)] ?? {};
      return amount > 0 ? {service, item, order, amount, cost} : [];
    }),
  );
  if (values.length === 0) return null;
  const total = rows[rows.length - 1].cells[columns.indexOf('total')].text;
  const {currency, prices, date} = result.cost;
  const colours = Object.fromEntries(items.map((item, i) => [item, palette[i]]));
  return framed({
    title: 'Monthly cost by service',
    subtitle: `${total} ${currency} in total; prices: ${prices}, ${date}`,
    config: {...config, legend: {...config.legend, columns: 6}},
    width: 620,
    height: services.length * 26,
    data: {values},
    mark: {type: 'bar'},
    encoding: {
      x: {field: 'amount', type: 'quantitative', title: `${currency} a month`, axis: {tickCount: 6}},
      y: rowAxis('service', services.map(({title}) => title)),
      color: colourBy('item', colours, values),
      order: {field: 'order'},
      tooltip: [{field: 'service'}, {field: 'item'}, {field: 'cost'}],
    },
  });
}
