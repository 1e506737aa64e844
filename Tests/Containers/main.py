"""Runs each story in a sandbox of its own. scripts/test-containers explains the arguments."""

import os
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

import chart_stories
import compose_stories
import kubernetes
import kubernetes_stories
import podman
import sandbox
from commands import Failure, expect, shell

INPUTS = "REAL_DKRON", "HELM_CHART", "HELM_ARCHIVE"


@dataclass(frozen=True)
class Story:
    engine: ModuleType
    run: Callable[[], None]
    inputs: tuple[str, ...] = ()


def chart_story(run: Callable[[str], None], form: str) -> Story:
    return Story(kubernetes, lambda: run(form), ("REAL_DKRON", form))


STORIES = {
    "agents": Story(kubernetes, kubernetes_stories.agents),
    "agents-key": Story(kubernetes, kubernetes_stories.agents_key),
    "agents-compose": Story(podman, compose_stories.agents),
    "admission": Story(kubernetes, kubernetes_stories.admission),
    "dkron": Story(kubernetes, kubernetes_stories.with_dkron, ("REAL_DKRON",)),
    "dkron-compose": Story(podman, compose_stories.with_dkron, ("REAL_DKRON",)),
    "chart": chart_story(chart_stories.install, "HELM_CHART"),
    "chart-adopt": chart_story(chart_stories.adopt, "HELM_CHART"),
    "chart-agents": chart_story(chart_stories.beside_agents, "HELM_CHART"),
    "archive": chart_story(chart_stories.install, "HELM_ARCHIVE"),
    "archive-adopt": chart_story(chart_stories.adopt, "HELM_ARCHIVE"),
}


def collect(program: str, folder: Path) -> None:
    """Copies all that the stories need, because the user of a sandbox may be unable to enter the clone."""
    shutil.copy(program, folder / "program")
    shell(f"""
        to='{folder}'
        mkdir "$to/project"
        cp -r config docs Dockerfile .dockerignore Tests/Containers "$to/project"
        cp -a .build-tools/containers "$to/tools"
        cp .build-tools/helm/bin/helm "$to/tools/bin/helm4"
        tar -cf "$to/debian.tar" -C .build-tools/debian/image .
        for input in {" ".join(INPUTS)}; do [ -z "${{!input:-}}" ] || cp -rL "${{!input}}" "$to/$input"; done
        chmod -R a+rX "$to"
        """)


def launch(name: str, folder: Path, is_rootless: bool) -> bool:
    home = folder / "home"
    shutil.copytree(folder / "project", home)
    path = f"{home}/bin:{folder}/tools/bin:{folder}/tools/usr/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    command = [sys.executable, "-Bu", "Containers/main.py", "--inside", name]
    try:
        return sandbox.run(command, home, {"HOME": str(home), "PATH": path}, is_rootless)
    finally:
        shutil.rmtree(home)


def run_inside(name: str) -> None:
    sandbox.enter()
    if name == "images":
        podman.build_images()
        return
    story = STORIES[name]
    try:
        story.engine.start()
        story.run()
    except Failure:
        with suppress(Failure):
            print(shell("tail -n 3 logs/* | cut -c 1-300"))
            print(story.engine.describe())
        raise


def run(program: str, names: list[str]) -> bool:
    for name in names:
        expect(name in STORIES, f"cannot find the story {name}; choose among {', '.join(STORIES)}")
    has_passed = True
    with tempfile.TemporaryDirectory() as path:
        folder = Path(path)
        collect(program, folder)
        expect(launch("images", folder, is_rootless=False), "cannot build the images")
        for name in names or STORIES:
            story = STORIES[name]
            if missing := [variable for variable in story.inputs if not os.environ.get(variable)]:
                print(f"summary: {name}: skipped; set {' and '.join(missing)}")
                has_passed &= not names
                continue
            print(name)
            is_right = launch(name, folder, is_rootless=story.engine is kubernetes)
            print(f"summary: {name}: {'passed' if is_right else 'FAILED'}")
            has_passed &= is_right
    return has_passed


if __name__ == "__main__":
    os.umask(0o022)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        if sys.argv[1] == "--inside":
            run_inside(sys.argv[2])
        elif not run(sys.argv[1], sys.argv[2:]):
            sys.exit(1)
    except Failure as failure:
        sys.exit(f"error: {failure}")
