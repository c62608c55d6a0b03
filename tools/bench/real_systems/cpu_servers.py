"""Starts each server on one core for cpu.py, and says how to put it under load."""

import asyncio
import os
import signal
import struct
from base64 import b64encode
from collections.abc import Callable
from pathlib import Path

from . import http, postgres, rabbitmq, redis
from .cpu import SIZES, Server, pinned
from .lab import BenchError, Lab, find_program, version_of, wait_for
from .proxy import LOOPBACK

CONNECTIONS = 10  # Each load generator opens this many.
ROWS = 2000
STORE_MIX = {"get": 0.8, "put": 0.2}


def incompressible(size: int) -> str:
    return b64encode(os.urandom(size)).decode()[:size]


def h2load(url: str, count: int, *options: str) -> list[str]:
    return [find_program("h2load"), f"--requests={count}", f"--clients={CONNECTIONS}",
            *options, url]


def all_answered(count: int) -> str:
    return f"status codes: {count} 2xx"


async def create_tables(lab: Lab, client: postgres.Client) -> None:
    """A table of each size, with pgbench scripts that look up and update a row by primary key."""
    for size in SIZES:
        await client.query(f"CREATE TABLE t{size} AS SELECT id, '{incompressible(size)}' AS value "
                           f"FROM generate_series(1, {ROWS}) id; "
                           f"ALTER TABLE t{size} ADD PRIMARY KEY (id); ANALYZE t{size}")
        for kind, sql in (("get", f"SELECT value FROM t{size}"),
                          ("put", f"UPDATE t{size} SET value = :value")):
            (lab.folder / f"{kind}{size}.sql").write_text(
                f"\\set id random(1, {ROWS})\n{sql} WHERE id = :id\n")


def pgbench(port: int, protocol: str) -> Callable[[str, int, int], list[str]]:
    def load(kind: str, size: int, count: int) -> list[str]:
        shares = STORE_MIX if kind == "mix" else {kind: 1}
        files = [f"--file={each}{size}.sql@{100 * share:.0f}" for each, share in shares.items()]
        return [find_program("pgbench", postgres.PROGRAM_PATH), "--no-vacuum", f"--host={LOOPBACK}",
                f"--port={port}", "--username=postgres", f"--protocol={protocol}",
                f"--client={CONNECTIONS}", f"--transactions={count // CONNECTIONS}",
                f"--define=value={incompressible(size)}", *files, "postgres"]

    return load


async def start_postgres(lab: Lab) -> Server:
    """Lookups and updates by primary key, as prepared statements."""
    version = postgres.initialise(lab)
    with pinned(server=True):
        client, port = await postgres.start(lab, "primary")
    await create_tables(lab, client)
    return Server(version, lab.last_pid, STORE_MIX, pgbench(port, "prepared"), mixes=True,
                  seconds=1.5,
                  causes={4_000: "a value above 2 kB moves to a TOAST table, a step in the cost"})


async def start_pgbouncer(lab: Lab) -> Server:
    """Lookups by primary key in transaction mode, with PostgreSQL beside the load generator."""
    postgres.initialise(lab)
    with pinned(server=False):
        client, upstream = await postgres.start(lab, "primary")
    await create_tables(lab, client)
    port, config = lab.free_port(), lab.folder / "pgbouncer.ini"
    config.write_text("\n".join([
        "[databases]", f"postgres = host={LOOPBACK} port={upstream} user=postgres", "[pgbouncer]",
        f"listen_addr = {LOOPBACK}", f"listen_port = {port}", "unix_socket_dir =",
        "auth_type = any", "pool_mode = transaction", ""]))
    program = find_program("pgbouncer")
    with pinned(server=True):
        lab.start([program, str(config)], user=postgres.OS_USER)
    await listening("PgBouncer", port)
    return Server(f"PgBouncer {version_of(program)}", lab.last_pid, {"get": 1},
                  pgbench(port, "simple"))


async def start_mariadb(lab: Lab) -> Server:
    """As PostgreSQL, on InnoDB. The binary log is as in MySQL 8: of rows, and synced at commit."""
    port, program = lab.free_port(), find_program("mariadbd")
    common = ["--no-defaults", f"--datadir={lab.folder}/data",
              *(["--user=root"] if os.geteuid() == 0 else [])]
    if lab.start([find_program("mariadb-install-db"), *common]).wait() != 0:
        raise BenchError("mariadb-install-db failed")
    tables = lab.folder / "tables.sql"  # the server accepts connections once it has run this
    tables.write_text("CREATE DATABASE bench;\nUSE bench;\n" + "".join(
        f"CREATE TABLE t{size} (id INT PRIMARY KEY, value VARCHAR({size})) SELECT seq AS id, "
        f"'{incompressible(size)}' AS value FROM seq_1_to_{ROWS};\n" for size in SIZES))
    with pinned(server=True):
        lab.start([program, *common, f"--bind-address={LOOPBACK}", f"--port={port}",
                   f"--socket={lab.folder}/socket", "--skip-grant-tables", "--skip-name-resolve",
                   f"--init-file={tables}", "--log-bin=binlog", "--server-id=1",
                   "--binlog-format=ROW", "--sync-binlog=1"])
    await listening("MariaDB", port)

    def load(kind: str, size: int, count: int) -> list[str]:
        reads = STORE_MIX["get"] if kind == "mix" else int(kind == "get")
        return [find_program("sysbench"), str(Path(__file__).with_name("mariadb_load.lua")),
                "--db-driver=mysql", f"--mysql-host={LOOPBACK}", f"--mysql-port={port}",
                "--mysql-db=bench", f"--threads={CONNECTIONS}", f"--events={count}", "--time=0",
                f"--size={size}", f"--rows={ROWS}", f"--reads={reads}", "run"]

    return Server(f"MariaDB {version_of(program)}", lab.last_pid, STORE_MIX, load, mixes=True,
                  seconds=1.5)


async def start_redis(lab: Lab) -> Server:
    """GET and SET without pipelining."""
    with pinned(server=True):
        client, port = await redis.start(lab)
    for size in SIZES:
        await client.command("SET", size, incompressible(size))

    def load(kind: str, size: int, count: int) -> list[str]:
        words = ["GET", str(size)] if kind == "get" else ["SET", str(size), incompressible(size)]
        return [find_program("redis-benchmark"), "-h", LOOPBACK, "-p", str(port), "-q", "-c", "50",
                "-n", str(count), *words]

    version = version_of(find_program("redis-server"))
    return Server(f"Redis {version}", lab.last_pid, STORE_MIX, load)


def grpc_message(*fields: bytes) -> bytes:
    """A framed protobuf message whose fields 1, 2, ... are byte strings."""
    message = b""
    for number, field in enumerate(fields, start=1):
        length, varint = len(field), b""
        while length >= 0x80:
            varint, length = varint + bytes([length & 0x7F | 0x80]), length >> 7
        message += bytes([number << 3 | 2]) + varint + bytes([length]) + field
    return struct.pack("!BI", 0, len(message)) + message


async def start_etcd(lab: Lab) -> Server:
    """Linearizable Range and Put through gRPC, at a single member."""
    port, peer = lab.free_port(), f"http://{LOOPBACK}:{lab.free_port()}"
    url = f"http://{LOOPBACK}:{port}"
    with pinned(server=True):
        lab.start([find_program("etcd"), f"--listen-client-urls={url}",
                   f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}",
                   f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"])
    for size in SIZES:
        key, value = b"%d" % size, incompressible(size).encode()
        (lab.folder / f"get{size}").write_bytes(grpc_message(key))
        (lab.folder / f"put{size}").write_bytes(grpc_message(key, value))
        body = b'{"key": "%s", "value": "%s"}' % (b64encode(key), b64encode(value))
        await wait_for("etcd", lambda: http.post(port, "/v3/kv/put", body))

    def load(kind: str, size: int, count: int) -> list[str]:
        return h2load(f"{url}/etcdserverpb.KV/{'Range' if kind == 'get' else 'Put'}", count,
                      "--max-concurrent-streams=5", f"--data={kind}{size}", "--header=te: trailers",
                      "--header=content-type: application/grpc")

    return Server(f"etcd {version_of(find_program('etcd'))}", lab.last_pid, STORE_MIX, load,
                  all_answered)


async def run_nginx(lab: Lab, directives: str, location: str) -> int:
    """Starts nginx as a single process. Returns its port."""
    port = lab.free_port()
    folders = "".join(f"{kind}_temp_path {lab.folder}/{kind};"
                      for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    config = lab.folder / f"nginx{port}.conf"
    config.write_text(
        f"daemon off; master_process off; pid {config}.pid; events {{}} "
        f"http {{ access_log off; {folders} {directives} "
        f"server {{ listen {LOOPBACK}:{port}; location / {{ {location} }} }} }}")
    lab.start([find_program("nginx"), "-e", "stderr", "-c", str(config)], signal.SIGTERM)
    await listening("nginx", port)
    return port


async def listening(name: str, port: int) -> None:
    _, writer = await wait_for(name, lambda: asyncio.open_connection(LOOPBACK, port), poll=0.01)
    writer.close()


async def start_origin(lab: Lab) -> int:
    """A web server beside the load generator, with a file of each size."""
    for size in SIZES:
        (lab.folder / str(size)).write_text(incompressible(size))
    with pinned(server=False):
        return await run_nginx(lab, "keepalive_requests 1000000;", f"root {lab.folder};")


def proxy_server(version: str, pid: int, port: int) -> Server:
    """HTTP/1.1 with keep-alive on both sides, without TLS or an access log."""
    def load(kind: str, size: int, count: int) -> list[str]:
        return h2load(f"http://{LOOPBACK}:{port}/{size}", count, "--h1")

    return Server(version, pid, {"request": 1}, load, all_answered)


async def start_haproxy(lab: Lab) -> Server:
    origin, port = await start_origin(lab), lab.free_port()
    config = lab.folder / "haproxy.cfg"
    config.write_text("\n".join([
        "global", "maxconn 200", "nbthread 1", "listen web", "mode http", f"bind {LOOPBACK}:{port}",
        "timeout connect 5s", "timeout client 50s", "timeout server 50s",
        f"server origin {LOOPBACK}:{origin}", ""]))
    with pinned(server=True):
        lab.start([find_program("haproxy"), "-db", "-f", str(config)])
    await listening("HAProxy", port)
    return proxy_server(f"HAProxy {version_of(find_program('haproxy'), '-v')}", lab.last_pid, port)


async def start_nginx(lab: Lab) -> Server:
    origin = await start_origin(lab)
    with pinned(server=True):
        port = await run_nginx(
            lab, f"upstream origin {{ server {LOOPBACK}:{origin}; keepalive 32; }}",
            'proxy_pass http://origin; proxy_http_version 1.1; proxy_set_header Connection "";')
    return proxy_server(f"nginx {version_of(find_program('nginx'), '-v')}", lab.last_pid, port)


async def start_rabbitmq(lab: Lab) -> Server:
    """A message is published to a quorum queue of one member, delivered and acknowledged."""
    with pinned(server=True):
        port = await rabbitmq.start(lab)

    def load(kind: str, size: int, count: int) -> list[str]:
        return [rabbitmq.PYTHON, str(Path(__file__).with_name("amqp_load.py")), str(port),
                str(size), str(count)]

    return Server(rabbitmq.version(), lab.last_pid, {"message": 1}, load)


async def start_celery(lab: Lab) -> Server:
    """A prefork worker with one child runs an empty task. Redis is the broker."""
    with pinned(server=False):
        _, port = await redis.start(lab)
    program = Path(__file__).with_name("celery_load.py")
    script = [rabbitmq.PYTHON, "-P", str(program), str(port)]
    with pinned(server=True):
        lab.start(script, signal.SIGTERM)

    def load(kind: str, size: int, count: int) -> list[str]:
        return [*script, f"--size={size}", f"--count={count}"]

    version = version_of(rabbitmq.PYTHON, "-cimport celery; print(celery.__version__)")
    return Server(f"Celery {version}", lab.last_pid, {"task": 1}, load)


SERVERS = {"etcd": start_etcd, "haproxy": start_haproxy, "nginx": start_nginx, "redis": start_redis,
           "postgres": start_postgres, "rabbitmq": start_rabbitmq, "pgbouncer": start_pgbouncer,
           "celery": start_celery, "mariadb": start_mariadb}
