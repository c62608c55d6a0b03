"""Drawn designs for the laws of load. FAULTLINE_SEED draws other ones."""
import os
import random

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
