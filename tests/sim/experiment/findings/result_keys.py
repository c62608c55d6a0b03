#!/usr/bin/python3
"""Every key that the findings look up is one that some code writes into a result.

member_at(), string_at() and number_at() accept a missing key, since old results and the means of
trials lack many. A mistyped key would thus drop a finding silently. This reads the sources, so it
also covers the findings that no test provokes. It does not see a real key in the wrong object.
"""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
FINDINGS = "sim/experiment/findings"
LOOK_UP = r"\b(?:member|string|number)_at\((?:[^{};()]|\([^()]*\))*\{([^}]*)\}"
OPTIONAL = r'(?:\.|->)(?:contains|value)\(("[^"]*")'
# A function or lambda with a key or a path as its last parameter, and the start of its body.
HELPER = (r"(\w+)(?: = \[&?\])?\([^()]*(?:char\*|std::string[&>]) (\w+)\)(?: const)? \{"
          r"(?=((?:[^;]*;){1,4}))")
WRITTEN = r'\{"(\w+)",|\["(\w+)"\](?=(?:\[[^=;\n]*\])?(?: =\s|\.push_back|\.emplace_back))'
# Written from a table or a constant, in these files.
DECLARED = {
    "models/caching/cache/parameters.cpp": "warm",
    "models/cures.json": "finding is lacks less only price",
    "models/messaging/records/group_monitor.cpp": "committed_offset",
    "models/messaging/records/metrics.hpp":
        "consumer_lag consumer_lag_time lost_records redeliveries",
    "models/partitioning/sharded/events.hpp": "moved_bytes redirects",
    "models/replication/executor.cpp": "key_read_limit key_write_limit",
    "models/replication/leader_follower/events.hpp": "empty_replica_reads",
    "models/replication/leader_follower/systems/patroni/lock_obstacles.cpp": "lock_store",
    "models/serving/application/application.hpp": "rejections",
    "sim/check/history/operation.cpp": "get put read_modify_write",
    "sim/check/isolation/isolation_level.cpp": "strict_serializable",
    "sim/experiment/explain/observation.cpp": "bad data_harm",
    "sim/experiment/trials/comparison.cpp": "service_differences",
    "sim/experiment/trials/trial_file.cpp": "latencies",  # by earlier releases
    "sim/model/event_kind.hpp": "lost_writes",
    "sim/model/obstacle.cpp": "no_majority",
    "sim/run/metrics/service_series.cpp": "thread_utilisation",
    "sim/run/result/services_json.cpp": "dirty_reads stranded_writes unacknowledged_writes_applied",
    "sim/run/result/sharding_json.cpp": "fan_out hot_shard reshardings",
    "sim/run/tcp.cpp": "healed longest_stall on_lossy_paths overflows",
    "sim/scenario/presets/read_preset.cpp": "per_region",
    "tools/report/metrics.json":
        "by_kind complement cost.monthly falls gap implied_by quantile ratio risk title",
}


def sources(*folders):
    return {file: re.sub(r"(?m)(^| )//.*", "", file.read_text())
            for folder in folders for file in (ROOT / folder).rglob("*.[ch]pp")}


def keys_written(*folders):
    text = re.sub(LOOK_UP, "", "".join(sources(*folders).values()))
    keys = {first or second for first, second in re.findall(WRITTEN, text)}
    for file, names in DECLARED.items():
        table = (ROOT / file).read_text().replace("-", "_")
        keys |= {name for name in names.split() if f'"{name}"' in table}
    return keys


def helpers_in(text):
    return {name for name, key, body in re.findall(HELPER, text)
            if re.search(rf"_at\([^;()]*[ {{]{key}\b[^;()]*\)", body)}


def keys_read(text):
    paths = re.findall(f"(?={LOOK_UP})", text) + re.findall(OPTIONAL, text)
    for name in helpers_in(text) | {"total_of_services", "highest_phase"}:
        paths += re.findall(rf'\b{name}\((?:[^;(){{]*, )?(\{{[^}}]*\}}|"\w+")\)', text)
    # A literal beside a + is only a part of a key.
    return {key for path in paths for key in re.findall(r'(?<!\+ )"([\w.-]+)"(?! \+)', path)}


class Keys(unittest.TestCase):
    maxDiff = None

    def assert_written(self, readers, writers):
        written = keys_written(*writers)
        read = [(file, key) for file, text in sources(*readers).items() for key in keys_read(text)]
        self.assertGreater(len(read), 100)
        self.assertEqual([f"{file.relative_to(ROOT)}: {key}" for file, key in sorted(read)
                          if key not in written], [], "mistyped, or missing from DECLARED")

    def test_findings_read_what_runs_and_trials_write(self):
        self.assert_written([FINDINGS],
                            ["sim/run/result", "sim/run/cost", "sim/experiment/trials", FINDINGS])

    def test_experiments_and_summaries_read_what_is_written(self):
        self.assert_written(["sim/experiment", "tools/faultline/summaries"],
                            ["sim", "tools/faultline"])

    def test_each_form_of_look_up_is_seen(self):
        self.assertEqual(keys_read('''
            const auto used = [&](const char* metric) { return number_at(of, {"a", metric}); };
            used("b") + number_at(member_at(of, {"c"}), {late ? "d" : "e"}) + of.contains("f");
            '''), set("abcdef"))


if __name__ == "__main__":
    unittest.main(argv=[__file__])
