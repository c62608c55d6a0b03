"""A notebook that uses each function, class and attribute of the package of release bc7e1781."""
import json
from pathlib import Path

import faultline
from faultline import BadInput, Cap, Chart, Comparison, Error, Hunt, Result, Run, Sweep

LIGHT = {"load": "20/s", "duration": "6s", "keys": 1}

comparison = faultline.compare("quorum:cp", "quorum:ap", crash=["db/0@2s+2s", "db/1@2s+2s"],
                               out="compared", **LIGHT)
assert list(comparison.table.columns) == list(comparison.runs) == ["quorum:cp", "quorum:ap"]
assert comparison.folder == Path("compared").absolute()
side = comparison.runs["quorum:cp"]
assert {"id", "fields", "text"} <= side.findings[0].keys() & comparison.findings[0].keys()
chart = side.charts["availability"]
assert chart == Chart.read(side.folder / chart.name) and b"<svg" in chart.content
assert "<img" in chart._repr_html_() and "<img" in side._repr_html_()

run = faultline.run(side.folder / "scenario.json", set={"R": 3}, trials=2, no_report=True)
assert run.passed and "clients" in run.trials["workloads"] and run.data["duration"] == 6
assert {"time", "scope", "name", "metric", "value"} <= set(run.timeseries.columns)
assert 5 < run.operations.invoked.max() <= 6 and "ok" in set(run.operations.outcome)
scenario = json.loads((run.folder / "scenario.json").read_text())
assert scenario["services"]["db"]["read_quorum"] == 3
scenario["expect"] = [{"metric": "goodput", "above": "100/s"}]
assert not faultline.run(scenario=scenario, out=None, no_report=True).passed

sweep = faultline.sweep("quorum:ap", vary={"R": range(1, 3)}, trials=1, no_report=True,
                        out=Path("swept"), **LIGHT)
assert list(sweep.table.read_quorum) == [1, 2] and list(sweep.table.availability) == [1, 1]
assert {"point", "phase", "metric", "value", "low", "high"} <= set(sweep.metrics.columns)

cap = faultline.cap("quorum:ap", seeds=1, no_report=True, out="cap", **{"for": "5s"})
assert any(each.get("fields", {}).get("cap") == "AP" for each in cap.findings)

for result, kind in (run, Run), (comparison, Comparison), (sweep, Sweep), (cap, Cap):
    loaded = faultline.load(folder=result.folder)
    assert isinstance(result, kind) and isinstance(loaded, kind) and isinstance(loaded, Result)
    assert loaded.data == result.data and result.text and repr(loaded) and loaded._repr_html_()

assert b"<svg" in faultline.plot(side, y="availability").content
points = faultline.plot("quorum:ap", x={"R": [1, 3]}, y=["p50", "p99"], out="points.csv", **LIGHT)
assert len(points.content.splitlines()) == 1 + 2 * 2

hunt = faultline.hunt("raft", seeds=1, **LIGHT)
assert isinstance(hunt, Hunt) and hunt and hunt.passed and hunt.data["verdict"] == "not_violated"
assert hunt.scenario is None and hunt.diagram is None
hunt = faultline.hunt("quorum:ap", check="linearizable", regions=3, max_shrink_runs=0,
                      faults=["crash", "partition"], out="broken.json", **LIGHT)
assert not hunt and not hunt.passed and isinstance(hunt.diagram, Chart) and hunt._repr_html_()
assert hunt.scenario == json.loads(Path("broken.json").read_text())

try:
    faultline.run("etcd", crush="leader")
except BadInput as error:
    assert isinstance(error, Error) and isinstance(error, ValueError) and "--crush" in str(error)
else:
    raise AssertionError("an unknown option is accepted")
