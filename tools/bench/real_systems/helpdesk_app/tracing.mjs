// Starts the OpenTelemetry SDK, which appends this process's spans to a file as OTLP JSON Lines.
import {appendFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import {basename} from 'node:path';

/** From helpdesk.py: `ports`, the file `spans`, and the fields of Settings. */
export const settings = JSON.parse(process.argv[2]);

/** Loads a package as CommonJS, which the instrumentations patch without a loader hook. */
export const load = createRequire(import.meta.url);

const {context, propagation, trace} = load('@opentelemetry/api');
const {AsyncLocalStorageContextManager} = load('@opentelemetry/context-async-hooks');
const {ExportResultCode, W3CTraceContextPropagator} = load('@opentelemetry/core');
const {registerInstrumentations} = load('@opentelemetry/instrumentation');
const {AmqplibInstrumentation} = load('@opentelemetry/instrumentation-amqplib');
const {HttpInstrumentation} = load('@opentelemetry/instrumentation-http');
const {PgInstrumentation} = load('@opentelemetry/instrumentation-pg');
const {RedisInstrumentation} = load('@opentelemetry/instrumentation-redis');
const {JsonTraceSerializer} = load('@opentelemetry/otlp-transformer');
const {resourceFromAttributes} = load('@opentelemetry/resources');
const {BatchSpanProcessor, TracerProvider} = load('@opentelemetry/sdk-trace');

const exporter = {
  /** @type {(spans: unknown[], done: (result: {code: number}) => void) => void} */
  export(spans, done) {
    appendFileSync(settings.spans, `${Buffer.from(JsonTraceSerializer.serializeRequest(spans))}\n`);
    done({code: ExportResultCode.SUCCESS});
  },
  async shutdown() {},
};

const provider = new TracerProvider({
  resource: resourceFromAttributes({'service.name': basename(process.argv[1], '.mjs')}),
  spanProcessors: [new BatchSpanProcessor({exporter, scheduledDelayMillis: 500})],
});
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(provider);
registerInstrumentations({
  instrumentations: [
    new AmqplibInstrumentation(),
    new HttpInstrumentation(),
    new PgInstrumentation(),
    new RedisInstrumentation(),
  ],
});
process.on('SIGTERM', () => provider.shutdown().finally(() => process.exit()));
