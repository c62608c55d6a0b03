"""What the tests of `faultline import` share: a folder, the program, and traces made to order."""
import itertools
import json
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support"))
from program import ProgramCase, output, unwrapped, write  # noqa: E402

INTERNAL, SERVER, CLIENT, PRODUCER, CONSUMER = range(1, 6)
EPOCH = 1_700_000_000_000_000_123
IDS = itertools.count(1)


def span(kind, name, start, duration, attributes=None, children=(), **more):
    """Times are milliseconds from the start of the trace."""
    return dict(kind=kind, name=name, start=start, duration=duration, attributes=attributes or {},
                children=children, **more)


def serve(service, route, start, duration, *children, **more):
    return span(SERVER, "GET", start, duration, {"http.route": route}, children, service=service,
                **more)


def call(service, route, start, duration, *children, **more):
    return span(CLIENT, "GET", start, duration, {"url.full": f"http://{service}{route}"},
                [serve(service, route, start, duration, *children, **more)])


def sql(text, start, duration):
    return span(CLIENT, "query", start, duration, {"db.system": "postgresql", "db.statement": text})


def redis(text, start):
    return span(CLIENT, "redis", start, 0.5, {"db.system.name": "redis", "db.query.text": text})


def otlp_attributes(attributes):
    return [{"key": key, "value": {"stringValue": value}} for key, value in attributes.items()]


def otlp_spans(node, trace, at, parent="", service="", resource=None):
    service, own = node.get("service", service), node.get("id", f"{next(IDS):016x}")
    if resource is None or "service" in node or "resource" in node:
        resource = {"service.name": service, **node.get("resource", {})}
    start = EPOCH + round(1e6 * (at + node["start"]))
    written = {"traceId": trace, "spanId": own, "parentSpanId": node.get("parent", parent),
               "name": node["name"], "kind": node["kind"], "startTimeUnixNano": start,
               "attributes": otlp_attributes(node["attributes"]),
               "status": {"code": 2 if node.get("failed") else 0}}
    if node["duration"] is not None:
        written["endTimeUnixNano"] = start + round(1e6 * node["duration"])
    if "links" in node:
        written["links"] = [{"spanId": link} for link in node["links"]]
    yield {"resource": {"attributes": otlp_attributes(resource)},
           "scopeSpans": [{"spans": [written]}]}
    for child in node["children"]:
        yield from otlp_spans(child, trace, at, own, service, resource)


def otlp_lines(roots, gap=100):
    """A trace every `gap` milliseconds, or at the root's own `at`."""
    return "".join(
        json.dumps({"resourceSpans": list(otlp_spans(root, f"{next(IDS):032x}",
                                                     root.get("at", i * gap)))}) + "\n"
        for i, root in enumerate(roots))


def all_steps(value):
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for item in value:
            yield from all_steps(item)


class ImportCase(ProgramCase):
    maxDiff = None

    def faultline(self, *words, status=0):
        return unwrapped(output(*words, status=status, timeout=300))

    def write(self, name, text):
        return write(name, text)

    def read(self, name):
        return (self.folder / name).read_text()

    def import_files(self, *words):
        self.output = self.faultline("import", *words, "--out", "mine.json", "--no-report")
        self.scenario = json.loads(self.read("mine.json").split("\n", 1)[1])
        self.services = self.scenario["services"]

    def import_traces(self, roots, *words):
        self.import_files(self.write("traces.jsonl", otlp_lines(roots)), *words)

    def simulate(self, *settings):
        words = [word for setting in settings for word in ("--set", setting)]
        return json.loads(self.faultline("run", "mine.json", "--json", *words))
