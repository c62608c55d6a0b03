"""Drawn designs, and the laws of load that they share. FAULTLINE_SEED draws other designs."""
import os
import random
import unittest

from program import result_of

CORES = 2
WORK = 0.002


class Design:
    """A store whose requests are slow enough for some hundreds a second to be a real load."""

    def __init__(self, preset, law):
        draw = random.Random(f"{os.environ.get('FAULTLINE_SEED', 1)} {preset} {law}")
        self.preset = preset
        self.seed = draw.randrange(1000)
        self.nodes = draw.choice([3, 5])
        self.writes = draw.choice([0.2, 0.5, 0.8])
        self.has_application = draw.random() < 0.5
        self.capacity = (1 if preset == "redis" else CORES) / WORK  # of one node

    def run(self, rate, duration, *faults, host=None, client=None, **db):
        services = {"db": {"preset": self.preset, "nodes": self.nodes, "work": f"{WORK}s", **db}}
        mix = {"put": self.writes, "get": 1 - self.writes}
        if self.has_application:
            services["api"] = {"model": "application", "timeout": "20s",
                               "endpoints": {"save": [{"put": "db"}], "show": [{"get": "db"}]}}
            mix = {"save": mix["put"], "show": mix["get"]}
        self.result = result_of({
            "seed": self.seed, "duration": f"{duration}s",
            "topology": {"host": {"cores": CORES, **(host or {})}},
            "services": services,
            "workloads": {"users": {"target": list(services)[-1], "mix": mix,
                                    "arrivals": {"poisson": f"{rate}/s"},
                                    "keys": {"count": 10000, "uniform": True}, **(client or {})}},
            "faults": list(faults)})
        self.db = self.result["services"]["db"]
        self.phases = self.result["workloads"]["users"]["phases"]
        return self.phases["all"]

    def caught_up(self):
        return max(each["at"] for each in self.result["events"] if each["event"] == "caught up")

    def limit(self, rate, duration, **db):
        """The request rate at which a lighter run projects the first bottleneck."""
        self.run(rate, duration, **db)
        return self.result["bottlenecks"]["all"][0]["saturates_at"]


class LawCase(unittest.TestCase):
    def assert_half_the_capacity_is_harmless(self, design, duration=10):
        idle = design.run(20, 10)
        busy = design.run(design.capacity / 2, duration)
        self.assertEqual(busy["availability"], 1)
        self.assertLess(busy["latency"]["p99"], 5 * idle["latency"]["p99"])

    def assert_restart_leaves_no_trace(self, design, rate, crash, later, end, order=list):
        """A harmless fault marks the phase from `later` to `end`. `order` sorts the rates."""
        mark = {"label": "later", "at": f"{later}s", "slow": {"target": "db/1", "factor": 0.999}}
        design.run(rate, end, {"at": f"{crash}s", "for": "3s", "crash": "db/2"}, mark)
        before, after = design.phases["before"], design.phases["during later"]
        self.assertEqual(after["availability"], 1)
        self.assertAlmostEqual(after["latency"]["mean"] / before["latency"]["mean"], 1, delta=0.15)
        rates = design.db["request_rate_by_node"]
        for was, now in zip(order(rates["before"]), order(rates["during later"])):
            self.assertAlmostEqual(was, now, delta=0.1 * rate)

    def assert_crash_is_harmless(self, design, node, seconds, **settings):
        crash = {"at": "2s", "for": f"{seconds}s", "crash": node}
        self.assertGreater(design.run(100, seconds + 20, crash, **settings)["availability"], 0.998)
        self.assertEqual(design.db["phases"]["all"]["lost_writes"], 0)

    def assert_slow_requests_succeed(self, design):
        client = {"timeout": "20s", "arrivals": {"constant": "0.2/s"}}
        self.assertEqual(design.run(1, 40, client=client, work="3s")["availability"], 1)

    def assert_projected_bottleneck_holds(self, design, duration=10, overload_duration=10):
        limit = design.limit(design.capacity / 4, duration)
        self.assertEqual(design.run(0.8 * limit, duration)["availability"], 1)
        overloaded = design.run(1.25 * limit, overload_duration, client={"timeout": "1s"})
        self.assertLess(overloaded["availability"], 0.95)


def for_each_preset(design_class, presets):
    """A decorator: the test runs on one drawn design of each preset."""
    def law(check):
        def test(self):
            for preset in presets:
                design = design_class(preset, check.__name__)
                with self.subTest(**vars(design)):
                    check(self, design)
        return test
    return law
