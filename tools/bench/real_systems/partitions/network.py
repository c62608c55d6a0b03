"""Hosts on a bridge, each in a network namespace without a route out, and their processes."""

import os
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ..lab import SEARCH_PATH, BenchError, find_program

SUBNET = "10.77.0"
SWITCH = "switch"  # the namespace of the bridge and its rules
# Nothing else is inherited, so no setting or HTTP proxy leaks in.
ENVIRONMENT = {"PATH": SEARCH_PATH, "LC_ALL": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1",
               "PYTHONPATH": str(Path(__file__).resolve().parents[2])}
Command = Sequence[str | Path]


class Interrupted(Exception):
    """The user has stopped the measurements."""


@dataclass(frozen=True)
class LogLine:
    time: float  # when it was printed
    host: str
    text: str


def execute(*command: str | Path) -> str:
    done = subprocess.run(command, env=ENVIRONMENT, capture_output=True, text=True, timeout=30,
                          start_new_session=True)  # Ctrl-C must not stop a clean-up
    if done.returncode != 0:
        raise BenchError(f"{' '.join(map(str, command))} failed: {done.stderr.strip()}")
    return done.stdout


class Network:
    """A context manager, which ends every process and removes every namespace on exit."""

    def __init__(self, hosts: list[str], interrupted: threading.Event) -> None:
        self.addresses = {host: f"{SUBNET}.{10 + index}" for index, host in enumerate(hosts)}
        self.log: list[LogLine] = []
        self._ip, self._nft = find_program("ip"), find_program("nft")
        self._interrupted = interrupted
        self._namespaces: list[str] = []
        self._processes: list[subprocess.Popen[str]] = []

    def __enter__(self) -> "Network":
        # In memory, so that clusters do not wait for each other's disk.
        self.folder = Path(tempfile.mkdtemp(prefix="faultline-", dir="/dev/shm"))
        self.folder.chmod(0o755)
        try:
            self._build()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *error: object) -> None:
        for process in self._processes:
            process.kill()
            process.wait()
        for namespace in self._namespaces:
            self._kill_descendants(namespace)
            execute(self._ip, "netns", "delete", namespace)
            shutil.rmtree(f"/etc/netns/{namespace}", ignore_errors=True)
        shutil.rmtree(self.folder, ignore_errors=True)

    def _kill_descendants(self, namespace: str) -> None:
        for _ in range(10):  # one of them may be forking
            pids = execute(self._ip, "netns", "pids", namespace).split()
            if not pids:
                return
            for pid in pids:
                with suppress(ProcessLookupError):
                    os.kill(int(pid), signal.SIGKILL)
            time.sleep(0.1)

    def _namespace(self, host: str) -> str:
        return f"{self.folder.name}-{host}"

    def _configure(self, host: str, line: str) -> None:
        execute(self._ip, "-netns", self._namespace(host), *line.split())

    def _build(self) -> None:
        for host in (SWITCH, *self.addresses):
            execute(self._ip, "netns", "add", self._namespace(host))
            self._namespaces.append(self._namespace(host))
        self._configure(SWITCH, "link add hub up type bridge")
        self._rules("add table bridge faults",
                    "add chain bridge faults cuts { type filter hook forward priority 0; }")
        names = "".join(f"{address} {host}\n" for host, address in self.addresses.items())
        for host, address in self.addresses.items():
            self._configure(SWITCH, f"link add {host} up master hub type veth "
                                    f"peer name eth0 netns {self._namespace(host)}")
            for line in f"address add {address}/24 dev eth0", "link set eth0 up", "link set lo up":
                self._configure(host, line)
            etc = Path("/etc/netns", self._namespace(host))  # its files replace those of /etc
            etc.mkdir(parents=True)
            (etc / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n{names}")
            (etc / "resolv.conf").write_text("nameserver 127.0.0.1\n")

    def _inside(self, host: str, command: Command) -> list[str | Path]:
        return [self._ip, "netns", "exec", self._namespace(host), *command]

    def _rules(self, *lines: str) -> None:
        execute(*self._inside(SWITCH, [self._nft, ";".join(lines)]))

    def cut(self, *directions: tuple[Iterable[str], Iterable[str]], percent: float) -> None:
        """Drops `percent` of the IP packets from some hosts to others, in all directions."""
        def group(hosts: Iterable[str]) -> str:
            return "{" + ",".join(self.addresses[host] for host in hosts) + "}"

        drop = f"numgen random mod 10000 <= {round(100 * percent) - 1} drop"
        self._rules(*(f"add rule bridge faults cuts ip saddr {group(senders)} "
                      f"ip daddr {group(receivers)} {drop}" for senders, receivers in directions))

    def heal(self) -> None:
        self._rules("flush chain bridge faults cuts")

    def start(self, host: str, command: Command, output: Path | None = None
              ) -> subprocess.Popen[str]:
        """What the process prints goes to `log`, except that `output` takes its standard output."""
        with open(output or os.devnull, "w") as file:
            process = subprocess.Popen(
                self._inside(host, command), cwd=self.folder, env=ENVIRONMENT, text=True,
                errors="replace", start_new_session=True, stdin=subprocess.DEVNULL,
                stdout=file if output else subprocess.PIPE,
                stderr=subprocess.PIPE if output else subprocess.STDOUT)
        self._processes.append(process)

        def copy_log() -> None:
            pipe = process.stdout or process.stderr
            assert pipe is not None
            with pipe:
                for text in pipe:
                    self.log.append(LogLine(time.time(), host, text.rstrip()))

        threading.Thread(target=copy_log, daemon=True).start()
        return process

    def run(self, host: str, command: Command, seconds: float = 120) -> str:
        """Returns the standard output of a command, which must succeed within `seconds`."""
        output = self.folder / "output"
        if self.wait(self.start(host, command, output), seconds) != 0:
            self.sleep(0.1)  # until its last lines are in the log
            last = [line.text for line in self.log if line.host == host][-3:]
            raise BenchError(f"{Path(command[0]).name} failed: " + "\n".join(last))
        return output.read_text()

    def wait(self, process: subprocess.Popen[str], seconds: float) -> int:
        deadline = time.monotonic() + seconds
        while process.poll() is None:
            if time.monotonic() > deadline:
                raise BenchError(f"a process has not ended after {seconds:.0f} s: {process.args!r}")
            self.sleep(0.1)
        return process.returncode

    def sleep(self, seconds: float) -> None:
        if self._interrupted.wait(max(0, seconds)):
            raise Interrupted
