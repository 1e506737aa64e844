"""Runs commands, also those of the manual, and waits for conditions."""

import json
import re
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path


class Failure(Exception):
    """A command has failed, or a result is wrong."""


def expect(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def shell(script: str, text: str = "") -> str:
    """Runs a script with `text` as its input, for at most ten minutes, and returns its output."""
    command = ["timeout", "600", "bash", "-euo", "pipefail", "-c", script]
    result = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    expect(result.returncode == 0, f"exit code {result.returncode} of: {script}\n{result.stdout}{result.stderr}")
    return result.stdout


def follow(page: str, heading: str, block: int = 0) -> str:
    """Runs a block of commands as the manual prints it."""
    section = Path("docs", page).read_text().split(f"# {heading}\n")[1].split("\n#")[0]
    return shell(re.findall(r"```sh\n(.*?)```", section, re.DOTALL)[block])


def serve(command: str) -> None:
    """Starts a server. It ends with the namespace of the story."""
    words = command.split()
    with open(f"logs/{words[0]}", "w") as log:
        subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def write(path: str, content: object) -> None:
    """Writes a text, or anything else as JSON, which is also YAML."""
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(content if isinstance(content, str) else json.dumps(content))


def eventually(check: Callable[[], object]) -> None:
    """Repeats a check until it passes. After four minutes, its failure counts."""
    deadline = time.monotonic() + 240
    while True:
        try:
            check()
            return
        except Failure:
            if time.monotonic() > deadline:
                raise
            time.sleep(1)


@contextmanager
def step(name: str, check: Callable[[], object]) -> Iterator[None]:
    """Waits for a check after the body, and prints the duration of both."""
    start = time.monotonic()
    yield
    eventually(check)
    print(f"  {name}: {time.monotonic() - start:.0f} s")
