"""Cassandra and Kafka, started from Apache's jars, and their clients in java/."""

import json
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from ..lab import INSTALLED, BenchError, find_program
from .cases import System
from .clusters import Cluster
from .network import Command

SOURCES = Path(__file__).with_name("java")
START_SECONDS = 240
# Six JVMs share the machine, so they go without the optimising compiler and parallel collection.
JVM_OPTIONS = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xms512m",
               "-Xmx1g", "-Djava.net.preferIPv4Stack=true")


def jar(folder: str, name: str) -> Path:
    for path in (INSTALLED / folder).glob(f"{name}-[0-9]*.jar"):
        return path
    raise BenchError(f"{name} is not installed (run tools/setup real)")


def jar_version(path: Path) -> str:
    return path.stem.rpartition("-")[2]


def java(library: Path, classes: Path, *arguments: str | Path) -> Command:
    """The class path has the folder `classes`, and all jars beside `library`."""
    return [find_program("java"), *JVM_OPTIONS, "-cp", f"{classes}:{library.parent}/*", *arguments]


class JavaCluster(Cluster):
    name: str
    server_jar: tuple[str, str]  # its folder and name
    client_jar: tuple[str, str]
    started: str  # what a server logs when it accepts clients

    def server_version(self) -> str:
        return f"{self.name} {jar_version(jar(*self.server_jar))}"

    def client_version(self, system: str) -> str:
        return f"{self.client_jar[1]} {jar_version(jar(*self.client_jar))}"

    def client(self, command: str, *arguments: str) -> Command:
        return java(jar(*self.client_jar), self.network.folder, f"{self.name}Client", command,
                    ",".join(self.addresses), *arguments)

    def ask(self, system: str, question: str) -> str:
        return self.network.run("client0", self.client(question, system), START_SECONDS).strip()

    def await_start(self, processes: list[subprocess.Popen[str]], done: Callable[[], bool]) -> None:
        deadline = time.monotonic() + START_SECONDS
        while not done():
            if time.monotonic() > deadline or any(each.poll() is not None for each in processes):
                raise BenchError(f"{self.name} or its client did not start (--out keeps the log)")
            self.network.sleep(0.2)

    def assemble(self, system: str) -> None:
        network = self.network
        network.run("client0", [
            find_program("javac"), *(f"-J{option}" for option in JVM_OPTIONS), "-Xlint:all",
            "-Werror", "-cp", f"{jar(*self.client_jar).parent}/*", "-d", network.folder,
            SOURCES / "Replay.java", SOURCES / f"{self.name}Client.java"])
        self.await_start(list(self.servers.values()), lambda: len(self.servers) == len(
            {line.host for line in network.log if self.started in line.text}))

    def start_clients(self, systems: list[System], nodes: dict[str, int]
                      ) -> tuple[float, list[subprocess.Popen[str]]]:
        folder, names = self.network.folder, [system.name for system in systems]
        processes = [self.network.start(f"client{node}", self.client("load", site, *names))
                     for site, node in nodes.items()]
        self.await_start(processes, lambda: len(list(folder.glob("*.ready"))) == len(nodes))
        origin = time.time() + 1
        (folder / "origin").write_text(str(origin))
        return origin, processes


class Cassandra(JavaCluster):
    name = "Cassandra"
    server_jar = "cassandra", "cassandra-all"
    client_jar = "cassandra-driver", "java-driver-core"
    started = "Starting listening for CQL clients"
    milestones = rf"\S+ is now (DOWN|UP)|Finished hinted handoff|Announcing shutdown|{started}"
    TOKENS = 16
    OPENED = ("jdk.management/com.sun.management.internal", "java.rmi/sun.rmi.registry",
              *(f"java.base/{package}" for package in (
                  "java.io", "java.lang", "java.lang.reflect", "java.net", "java.nio", "java.util",
                  "java.util.concurrent", "java.util.concurrent.atomic", "jdk.internal.misc",
                  "jdk.internal.ref", "sun.nio.ch")))

    def server(self, node: int) -> Command:
        folder, address, nodes = self.folder(node), self.addresses[node], len(self.addresses)
        # With given tokens and no bootstrap, the nodes can start at the same time.
        ring = range(1 - 2**63, 2**63, 2**64 // (self.TOKENS * nodes) + 1)
        self.write(node, "cassandra.yaml", json.dumps({
            "listen_address": address, "rpc_address": address, "auto_bootstrap": False,
            "num_tokens": self.TOKENS, "initial_token": ",".join(map(str, ring[node::nodes])),
            "seed_provider": [{"class_name": "org.apache.cassandra.locator.SimpleSeedProvider",
                               "parameters": [{"seeds": ",".join(self.addresses)}]}],
            "endpoint_snitch": "GossipingPropertyFileSnitch", "partitioner": "Murmur3Partitioner",
            "commitlog_sync": "periodic", "commitlog_sync_period": "10s"}))
        self.write(node, "cassandra-rackdc.properties", "dc=dc", f"rack=rack{node}")
        self.write(node, "logback.xml", "<configuration>",
                   '<appender name="console" class="ch.qos.logback.core.ConsoleAppender">',
                   "<encoder><pattern>%level %msg%n</pattern></encoder></appender>",
                   '<root level="INFO"><appender-ref ref="console"/></root></configuration>')
        (folder / "triggers").mkdir(exist_ok=True)
        first = [] if node in self.servers else ["-Dcassandra.skip_wait_for_gossip_to_settle=0"]
        return java(jar(*self.server_jar), folder, f"-javaagent:{jar('cassandra', 'jamm')}",
                    *(f"--add-opens={package}=ALL-UNNAMED" for package in self.OPENED), *first,
                    f"-Dcassandra.storagedir={folder}", "-Dcassandra-foreground=yes",
                    "org.apache.cassandra.service.CassandraDaemon")


class Kafka(JavaCluster):
    name = "Kafka"
    server_jar = "kafka", "kafka_2.13"
    client_jar = "kafka", "kafka-clients"
    started = "Kafka Server started"
    milestones = (r"Fencing broker \d|Becoming the active controller|DUPLICATE_BROKER_REGISTRATION"
                  rf"|Shrinking ISR|Truncating to offset|shut down completed|{started}")
    CLUSTER_ID = "faultline-real-bench-A"  # 16 bytes in base 64

    def server(self, node: int) -> Command:
        folder, address, library = self.folder(node), self.addresses[node], jar(*self.server_jar)
        voters = ",".join(f"{index}@{each}:9093" for index, each in enumerate(self.addresses))
        settings = self.write(
            node, "server.properties", f"node.id={node}", "process.roles=broker,controller",
            f"listeners=PLAINTEXT://{address}:9092,CONTROLLER://{address}:9093",
            "controller.listener.names=CONTROLLER", f"controller.quorum.voters={voters}",
            f"log.dirs={folder}/data", "min.insync.replicas=2")
        if node not in self.servers:
            self.network.run(f"node{node}", java(library, folder, "kafka.tools.StorageTool",
                                                 "format", "-t", self.CLUSTER_ID, "-c", settings))
        return java(library, folder, "kafka.Kafka", settings)


JAVA_CLUSTERS: dict[str, type[Cluster]] = {"cassandra": Cassandra, "kafka": Kafka}
