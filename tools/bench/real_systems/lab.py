"""Owns the temporary folder, servers and proxies of one measurement, and runs faultline."""

import asyncio
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from asyncio import StreamReader, StreamWriter
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from itertools import combinations
from pathlib import Path
from typing import Any, TypeVar

from .load import Operation, Rejected, Request
from .proxy import LOOPBACK, Proxy

Json = dict[str, Any]
Result = TypeVar("Result")
Handler = Callable[[StreamReader, StreamWriter], Awaitable[None]]
SEARCH_PATH = os.environ.get("PATH", os.defpath) + ":/usr/sbin"
INSTALLED = Path("/opt/faultline-real")  # by tools/setup real
TIME_LIMIT = 600  # seconds for one system


class BenchError(Exception):
    """A measurement could not be made."""


@dataclass(frozen=True)
class Row:
    name: str
    unit: str
    real: float
    simulated: float
    cause: str = ""  # This explains a known difference.
    tolerance: float = 0.10


def find_program(name: str, path: str = SEARCH_PATH) -> str:
    found = shutil.which(name, path=path)
    if found is None:
        raise BenchError(f"{name} is not installed (run tools/setup real)")
    return found


def version_of(program: str, flag: str = "--version") -> str:
    done = subprocess.run([program, flag], capture_output=True, text=True)
    match = re.search(r"\d+(\.\d+)+", done.stdout + done.stderr)
    return match.group() if match else "of unknown version"


def regions(names: str, delay: float) -> Json:
    """A topology of one host in each region, one region a letter, `delay` seconds apart."""
    links = [{"between": pair, "latency": f"{delay}s"} for pair in combinations(names, 2)]
    return {"regions": dict.fromkeys(names, 1), "links": links}


async def wait_for(what: str, probe: Callable[[], Awaitable[Result | None]], poll: float = 0.1
                   ) -> Result:
    """Repeats `probe` until it returns something other than None."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        try:
            result = await asyncio.wait_for(probe(), 3)
            if result is not None:
                return result
        except (OSError, EOFError, Rejected):
            pass
        await asyncio.sleep(poll)
    raise BenchError(f"gave up waiting for {what}")


class Lab:
    def __init__(self, faultline: Path, parent: str | None = None) -> None:
        self._faultline = faultline
        self._processes: list[tuple[subprocess.Popen[bytes], int]] = []
        self._listeners: list[asyncio.Server] = []
        self._connections: list[asyncio.Task[Any] | None] = []  # asyncio holds tasks only weakly
        self._ports: set[int] = set()
        self._time_limit = asyncio.timeout(TIME_LIMIT)
        self.folder = Path(tempfile.mkdtemp(prefix="faultline-real-", dir=parent))
        self._log = self.folder / "servers.log"

    async def __aenter__(self) -> "Lab":
        await self._time_limit.__aenter__()
        return self

    async def __aexit__(self, kind: Any, error: Any, traceback: Any) -> None:
        self.stop_servers()
        log = self._log.read_text(errors="replace") if self._log.exists() else ""
        shutil.rmtree(self.folder)
        await self._time_limit.__aexit__(kind, error, traceback)
        if isinstance(error, BenchError) and log:
            raise BenchError(f"{error}\nend of the servers' log:\n{log[-1500:]}")

    def stop_servers(self) -> None:
        for process, stop_signal in self._processes:
            process.send_signal(stop_signal)
            process.wait()
        for listener in self._listeners:
            listener.close()
        for connection in filter(None, self._connections):
            connection.cancel()

    def free_port(self) -> int:
        while True:
            with socket.socket() as probe:
                probe.bind((LOOPBACK, 0))
                port: int = probe.getsockname()[1]
            if port not in self._ports:
                self._ports.add(port)
                return port

    def start(self, command: list[str], stop_signal: int = signal.SIGKILL,
              user: str | None = None) -> subprocess.Popen[bytes]:
        """Starts a server. It inherits no environment, so no setting or HTTP proxy leaks in."""
        with self._log.open("ab") as log:
            process = subprocess.Popen(command, cwd=self.folder, env={"LC_ALL": "C"}, user=user,
                                       stdout=log, stderr=log, stdin=subprocess.DEVNULL)
        self._processes.append((process, stop_signal))
        return process

    def dialogue(self, command: list[str]) -> Callable[[str], Awaitable[str]]:
        """Starts a client program that answers each line with a line."""
        process = subprocess.Popen(command, env={"LC_ALL": "C"}, stdin=subprocess.PIPE,
                                   stdout=subprocess.PIPE)
        self._processes.insert(0, (process, signal.SIGKILL))  # stopped before its server

        def ask(line: str) -> str:
            assert process.stdin and process.stdout
            process.stdin.write(line.encode() + b"\n")
            process.stdin.flush()
            if not (answer := process.stdout.readline()):
                raise BenchError(f"{command[0]} failed")
            return answer.decode()

        return lambda line: asyncio.to_thread(ask, line)

    @property
    def last_process(self) -> subprocess.Popen[bytes]:
        return self._processes[-1][0]

    @property
    def last_pid(self) -> int:
        """The process ID of the server that was started last."""
        return self._processes[-1][0].pid

    async def listen(self, handler: Handler) -> int:
        """Serves connections on a new loopback port, which it returns."""
        async def serve(reader: StreamReader, writer: StreamWriter) -> None:
            self._connections.append(asyncio.current_task())
            try:
                await handler(reader, writer)
            except (OSError, EOFError, asyncio.CancelledError):
                pass  # the peer was killed, or the measurement is over
            finally:
                writer.close()

        port = self.free_port()
        self._listeners.append(await asyncio.start_server(serve, LOOPBACK, port))
        return port

    async def proxy(self, target_port: int, delay: float) -> tuple[Proxy, int]:
        proxy = Proxy(target_port, delay)
        return proxy, await self.listen(proxy.serve)

    def workload(self, target: str, region: str, trace: list[Request]) -> Json:
        """Clients that replay `trace` at the node of their region and never switch nodes."""
        with tempfile.NamedTemporaryFile("w", suffix=".csv", dir=self.folder, delete=False) as file:
            file.write("time,kind,key\n")
            file.writelines(f"{each.time:.6f},{each.kind},{each.key}\n" for each in trace)
        return {"target": target, "from": region, "arrivals": {"trace": file.name},
                "keys": {"count": 1 + max(each.key for each in trace)}, "timeout": "20s",
                "contact": "nearest", "client": "naive"}

    def result_of(self, scenario: Json, *options: str) -> Json:
        """Runs a scenario. Returns result.json."""
        path, out = self.folder / "scenario.json", self.folder / "result"
        path.write_text(json.dumps(scenario))
        done = subprocess.run([self._faultline, "run", path, "--out", out, "--no-report", *options],
                              capture_output=True, text=True)
        if done.returncode != 0:
            raise BenchError(f"faultline failed: {done.stderr}")
        result: Json = json.loads((out / "result.json").read_text())
        return result

    def simulate(self, scenario: Json) -> tuple[Json, dict[str, list[Operation]]]:
        """Runs a scenario. Returns result.json and the history of each workload."""
        result = self.result_of(scenario)
        histories: dict[str, list[Operation]] = {name: [] for name in scenario["workloads"]}
        for line in (self.folder / "result/history.jsonl").read_text().splitlines():
            each = json.loads(line)
            value = each["written"] if each["kind"] == "put" else (each["observed"] or [None])[0]
            end = float("inf") if each["completed"] is None else each["completed"] / 1e9
            histories[each["workload"]].append(
                Operation(each["kind"], each["invoked"] / 1e9, end, each["outcome"] == "ok", value))
        return result, histories
