"""The commands `chronik-server` and `chronik`, run with the Node.js in this package."""

import os
import subprocess
import sys
from pathlib import Path

RUNTIME = Path(__file__).parent / "runtime"


def command_line(program: str) -> list[str]:
    node = RUNTIME / ("node.exe" if os.name == "nt" else "node")
    return [str(node), "--disable-warning=ExperimentalWarning", str(RUNTIME / "bin" / "launch.mjs"), program]


def _run(program: str) -> None:
    arguments = command_line(program) + sys.argv[1:]
    if os.name == "nt":
        sys.exit(subprocess.call(arguments))
    os.execv(arguments[0], arguments)


def server() -> None:
    _run("main")


def cli() -> None:
    _run("cli")
