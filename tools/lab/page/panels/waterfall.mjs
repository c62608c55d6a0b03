// The waterfall of a request that started at the playhead.
import {html} from 'htm/preact';
import {useMemo, useState} from 'preact/hooks';

import {waterfallHtml} from '../../../report/pages/paths.mjs';
import {count, counted, span} from '../../../report/words.mjs';
import {trace} from '../api.mjs';
import {time} from '../state.mjs';
import {examplesOf, lengthOf, passesThrough, requestsOf, stepsOf, traceWindow} from './spans.mjs';
import {jobOf, Pending, truncationNote, useTask} from './task.mjs';

const maxRows = 300;

/** @param {{run: Record<string, any>, from?: string, to?: string}} props */
export function RequestTrace({run, from, to}) {
  const period = useMemo(() => traceWindow(run.frames, run.architecture.duration, time.peek()), []);
  const [choice, setChoice] = useState('');
  const task = useTask(
    async (options) => {
      const {otlp, messages} = await trace(jobOf(run.text), period.from, period.to, options);
      const all = requestsOf(otlp).filter(
        (each) => each[0].start >= period.from && passesThrough(each, from, to),
      );
      // Later requests end in the window only if they are fast.
      const early = all.filter(([root]) => root.start <= period.lastStart);
      return {requests: early.length > 0 ? early : all, messages};
    },
    [run.text],
  );
  if (!task.value) return html`<${Pending} task=${task} label="Tracing requests" />`;
  const {requests, messages} = task.value;
  const examples = examplesOf(requests);
  const shown = [choice, ...Object.keys(examples)].find((name) => examples[name]);
  if (!shown) {
    return html`<p class="task-empty">
      No such request from ${span(period.from)} to ${span(period.to)}. Move the playhead.
    </p>`;
  }
  const steps = stepsOf(examples[shown] ?? []);
  return html`<div class="sheet-controls">
      ${Object.entries(examples).map(
        ([name, request]) =>
          html`<button aria-pressed=${name === shown} disabled=${!request}
            onClick=${() => setChoice(name)}>
            ${name} <b>${request ? span(lengthOf(request[0])) : 'none'}</b>
          </button>`,
      )}
      <span class="dim">of ${counted(requests.length, 'request')} at the playhead</span>
    </div>
    <div dangerouslySetInnerHTML=${{__html: waterfallHtml(steps.slice(0, maxRows))}} />
    ${steps.length > maxRows && html`<p>${count(steps.length - maxRows)} more calls are hidden.</p>`}
    ${truncationNote(messages)}`;
}
