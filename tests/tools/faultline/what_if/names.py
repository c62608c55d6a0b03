#!/usr/bin/python3
"""The names that people type for stores and settings.

    tests/tools/faultline/what_if/names.py FAULTLINE
"""
import csv
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "support"))
from program import ProgramCase, call, output, read_json, scratch, unwrapped, write  # noqa: E402

ROOT = Path(__file__).resolve().parents[4]
STORES = read_json(ROOT / "sim/scenario/presets/names.json")["stores"]
LIGHT = "--load 20/s --duration 4s"


def said(line: str, status: int = 0) -> str:
    done = call(*line.split(), status=status)
    return unwrapped(done.stderr + done.stdout)


def service(line: str) -> dict[str, object]:
    with scratch():
        call("init", *line.split(), "--out", "s.json")
        return next(iter(read_json("s.json")["services"].values()))


def design(**services: dict[str, object]) -> str:
    clients = {"target": "db", "arrivals": {"poisson": "10/s"}}
    return write("s.json", {"duration": "2s", "services": services, "workloads": {"app": clients}})


class Stores(ProgramCase):
    def test_every_command_says_once_what_an_alias_stands_for(self) -> None:
        Path("VALKEY").mkdir()
        for line in (f"run VALKEY {LIGHT}", f"compare valkey Valkey:WAIT {LIGHT}", "init Valkey",
                     f"plot valkey --x wait=0,1 --y p50 {LIGHT} --out p.csv", "models valkey",
                     "cap valkey --seeds 1 --for 5s", f"run {design(db={'preset': 'Valkey'})}"):
            self.assertEqual(said(line).count("Valkey runs as redis"), 1, line)

    def test_an_alias_may_stand_for_a_model(self) -> None:
        file = design(db={"preset": "memcached", "upstream": "pg"}, pg={"preset": "patroni"})
        self.assertIn("Memcached runs as cache", said(f"validate {file}"))

    def test_other_stores_get_the_nearest_one(self) -> None:
        for line in ("run cosmos-db", "cap CosmosDB", "init cosmos", "models cosmosdb",
                     f"run {design(db={'preset': 'Cosmos DB'})}"):
            self.assertRegex(output(*line.split(), status=2),
                             r"\A.*five consistency levels.*nearest is dynamodb\)\n\Z")

    def test_the_stores_that_the_table_names_exist(self) -> None:
        call("validate", *{(each.get("is") or each["nearest"]).split()[0]
                           for each in STORES.values()})

    def test_aws_fails_over_without_patroni(self) -> None:
        for store in "rds", "aurora":
            for fault in "--crash leader", "--partition minority":
                text = said(f"run {store} {fault} --load 20/s")
                self.assertIn("was failing over", text)
                self.assertNotRegex(text, r"\block\b|ttl|witness|elected|asynchronous|no failover")
            self.assertIn("one region", said(f"run {store} --regions 2", 2))


class Settings(ProgramCase):
    def test_real_settings_are_translated(self) -> None:
        for line, expected in {
            "mongodb:w=1,readPreference=secondary": {"acks": 0, "read_from": "followers"},
            "mongodb --set db.readconcern=Linearizable": {"read_uncommitted": False, "lease": "0s"},
            "postgres:synchronous_mode=on,synchronous_mode_strict=true": {"acks": 1, "min_acks": 1},
            "cassandra:CL=ALL,RF=2": {"read_quorum": "ALL", "write_quorum": "ALL", "replicas": 2},
            "etcd:election-timeout=5000": {"election_timeout_min": "5000ms"},
            "kafka:acks=all,min.insync.replicas=1": {"acks": "all", "min_insync_replicas": 1},
            "mysql:partitioner=hash --shards 2": {"partitioner": "consistent"},
            "tidb:partitioner=hash": {"partitioner": "directory"},
        }.items():
            self.assertLessEqual(expected.items(), service(line).items(), line)
        self.assertIn(" w=1", said(f"run mongodb --set w=1 {LIGHT}"))

    def test_no_equivalent_or_two_is_one_message(self) -> None:
        for word, text in {"postgres:synchronous_commit=remote_write": "no equivalent",
                           "mongodb:w=0": "no equivalent", "riak:pw=2": "sloppy",
                           "mongodb:readConcern=snapshot": "local, majority, linearizable",
                           "postgres:partitioner=hash": "--shards",
                           "mongodb:w=1,acks=1": "contradicts w=1",
                           "cassandra:R=1,CL=ALL": "contradicts R=1"}.items():
            self.assertRegex(output("run", word, status=2), rf"\A.*{text}.*\n\Z")

    def test_own_names_stay_unambiguous(self) -> None:
        file = design(db={"preset": "cassandra"}, other={"preset": "mongodb"})
        self.assertEqual(service(f"{Path(file).resolve()} --set W=2")["write_quorum"], 2)

    def test_a_sweep_varies_a_real_setting(self) -> None:
        said(f"sweep mongodb --vary w=1,3 --writes 100% {LIGHT} --out real --no-report")
        said("plot real --x w --y p50 --out p.csv")
        one, three = csv.DictReader(Path("p.csv").read_text().splitlines())
        self.assertGreater(float(three["value"]), 1.5 * float(one["value"]))
        self.assertIn("twice", said("sweep mongodb --vary w=1,3 --vary acks=0,1 --out both", 2))


if __name__ == "__main__":
    unittest.main()
