"""The work of tools/site. MkDocs makes the layout and the search, with this file as its hook.
markdown-it renders the pages, because MkDocs reads lists and comments differently from GitHub."""

import json
import os
import re
import shutil
import subprocess
import sys
from html import escape
from itertools import takewhile
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NoReturn
from urllib.parse import unquote, urlencode, urlsplit

from markdown_it import MarkdownIt
from mdit_py_plugins.anchors.index import anchors_plugin

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ.get("FAULTLINE", ROOT / "build/tools/faultline/faultline")).resolve()
MARKDOWN = MarkdownIt().enable(["table", "strikethrough"]).use(anchors_plugin, max_level=6)
MODULE = Path(os.environ.get("FAULTLINE_MODULE", ROOT / "build-web/tools/faultline")).resolve()
TO_THE_LAB = """<!doctype html><title>faultline</title>
<meta http-equiv="refresh" content="0; url=lab/"><a href="lab/">Open the lab</a>"""
# Prints each section that the lab can open, with its runs if it is a core lesson, and the chart of
# its first table if the page has none.
SECTIONS = """import {chartOf} from './tools/course/experiment.mjs';
import {readCourse} from './tools/lab/server/course.mjs';
import {lessonSpec} from './tools/report/charts/lesson.mjs';
import {pictured} from './tools/report/picture.mjs';
const {start, lessons, problems} = readCourse();
if (problems.length > 0) throw problems.join('; ');
const all = {};
for (const section of lessons.flatMap(({sections}) => sections)) {
  const {id, runs, experiments: [first]} = section;
  const spec = first && !first.plot && lessonSpec(chartOf(first, section));
  all[id] = {runs: start.some(({ids}) => ids.includes(id)) ? runs : [],
    chart: spec ? await pictured({name: id, spec}) : ''};
}
console.log(JSON.stringify(all));"""


def fail(message: str) -> NoReturn:
    print(f"site: {message}", file=sys.stderr)
    sys.exit(2)


def run(*command: str | Path, cwd: Path = ROOT) -> str:
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        fail(f"{' '.join(map(str, command))} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def readme_page(with_lab: bool) -> str:
    """A site opens on its lab, if it has one, so the README needs another name there."""
    return "about.md" if with_lab else "README.md"


def report_link(page: Path, anchor: str, arguments: list[str]) -> str:
    """Runs a scenario, and puts its report beside the page."""
    name = Path(arguments[0]).stem
    print(f"site: running {arguments[0]}", flush=True)
    with TemporaryDirectory() as out:
        run(PROGRAM, "run", *arguments, "--no-history", "--out", out, cwd=ROOT / "scenarios")
        shutil.copy(f"{out}/report.html", page.with_name(f"{anchor}.{name}.html"))
    return f'<a class="report" href="{anchor}.{name}.html">{name}</a>'


def first_scenario(page: Path, tokens: list[Any]) -> str | None:
    """The scenario of a section's first diagram. Designs and incidents open in the lab by it."""
    for token in takewhile(lambda token: token.type != "heading_open", tokens):
        found = re.match(r"<!-- lessons diagram (\S+\.json)", token.content)
        if found and page.is_relative_to("scenarios"):
            return os.path.relpath(page.parent / found[1], "scenarios")
    return None


def lab_link(page: Path, place: str) -> str:
    address = f"{os.path.relpath('lab', page.parent)}/#{urlencode({'open': place})}"
    return f'<p><a class="md-button lab" href="{address}">Open in the lab</a></p>'


def render(page: Path, sections: dict[str, dict[str, Any]], with_lab: bool) -> str:
    """The page for MkDocs: its HTML as metadata, and its headings for the table of contents."""
    tokens = MARKDOWN.parse(page.read_text("utf8"))
    outline = []
    for i, token in enumerate(tokens):
        for child in token.children or []:
            if child.type == "link_open":
                link, url = child, urlsplit(str(child.attrs["href"]))
                if url.path and not url.scheme:
                    path = unquote(url.path)
                    path += "/README.md" if (page.parent / path).is_dir() else ""
                    if os.path.normpath(page.parent / path) == "README.md":
                        path = path.replace("README.md", readme_page(with_lab))
                    built = re.sub(r"\.md$", ".html", path.replace("README.md", "index.md"))
                    link.attrs["href"] = url._replace(path=os.path.normpath(built)).geturl()
                    link.hidden = not (page.parent / path).is_file()
            elif child.type == "link_close":
                child.hidden = link.hidden
        if token.type == "heading_open":
            anchor = str(token.attrs["id"])
            title = "".join(child.content for child in tokens[i + 1].children or [])
            outline.append(f"{token.markup} {escape(title, quote=False)} {{#{anchor}}}\n")
            section = f"{page.parent.name}#{anchor}"
            place = section if section in sections else first_scenario(page, tokens[i + 1:])
            below = lab_link(page, place) if with_lab and place else ""
            if chart := sections.get(section, {}).get("chart"):
                page.with_name(f"{anchor}.chart.svg").write_text(chart, "utf8")
                below += f'<p><img src="{anchor}.chart.svg" alt="The table below as a chart"></p>'
            if runs := sections.get(section, {}).get("runs"):
                links = ", ".join(report_link(page, anchor, arguments) for arguments in runs)
                below += f"<p><b>Report with replay:</b> {links}</p>"
            tokens[i + 2].type = "html_block"
            tokens[i + 2].content = f"</{token.tag}>{below}"
    html = MARKDOWN.renderer.render(tokens, MARKDOWN.options, {})
    meta = {"title": re.sub(r"^#+ | \{#.*\n", "", outline[0]), "html": html}
    return f"---\n{json.dumps(meta, ensure_ascii=False)}\n---\n{''.join(outline)}"


def on_page_content(html: str, page: Any, **_: Any) -> str:
    return str(page.meta["html"])


def navigation(with_lab: bool) -> list[Any]:
    """A page goes where it is first linked. The pages of x/ go below x.md or x/README.md."""
    manual, course = Path("docs/README.md"), Path("scenarios/README.md")
    left = set(Path().rglob("*.md")) - {Path(readme_page(with_lab)), manual, course}

    def entries(index: Path, text: str, within: Path) -> list[Any]:
        found: list[Any] = []
        for link in re.findall(r"\]\(([^()#]+\.md)[#)]", text):
            page = Path(os.path.normpath(index.parent / link))
            if page in left and page.is_relative_to(within):
                left.remove(page)
                own = page.read_text("utf8")
                is_lesson = page.match("scenarios/*/README.md")
                below = entries(page, own, page.parent if is_lesson else page.with_suffix(""))
                title = re.findall(r"(?m)^# (.*)", own)[0]
                found.append({title: [str(page), *below]} if below else str(page))
        return found

    introduction, _, lessons = course.read_text("utf8").partition("\n## ")
    study = [str(course), *entries(course, lessons + introduction, course.parent)]
    parts = [{text.split("\n")[0]: entries(manual, text, Path())}
             for text in manual.read_text("utf8").split("\n## ")[1:]]
    lab = [{"Lab": "lab/"}] if with_lab else []
    about = {"About": readme_page(with_lab)}
    return [*lab, about, {"Contents": str(manual)}, *parts, {"Course": study}]


def main(site: Path, with_lab: bool) -> None:
    manifest = site / ".faultline-site"
    written = manifest.read_text("utf8").splitlines() if manifest.is_file() else []
    for file in [site] if site.is_file() else site.rglob("*"):
        if file != manifest and str(file.relative_to(site)) not in written:
            fail(f"{file} was not written by tools/site. Move it, or name a new folder.")
    if site.is_relative_to(ROOT / "docs") or site.is_relative_to(ROOT / "scenarios"):
        fail(f"{site} is among the site's sources. Name a folder outside docs/ and scenarios/.")
    if not PROGRAM.is_file():
        fail(f"{PROGRAM} is missing. Run tools/quickstart first.")
    if with_lab and not (MODULE / "module.wasm").is_file():
        fail(f"{MODULE}/module.wasm is missing. Build it with: tools/setup web && "
             "tools/configure build-web --web && ninja -C build-web faultline")
    site.mkdir(parents=True, exist_ok=True)
    sections = json.loads(run("node", "--input-type=module", "-e", SECTIONS))
    with TemporaryDirectory() as work:
        for folder in ("docs", "scenarios"):
            shutil.copytree(ROOT / folder, f"{work}/docs/{folder}")
        os.chdir(f"{work}/docs")
        shutil.copy(ROOT / "README.md", readme_page(with_lab))
        for name in ("CONTRIBUTING.md", "tools/website/site.css"):
            shutil.copy(ROOT / name, ".")
        Path("../mkdocs.yml").write_text(json.dumps({
            "site_name": "faultline", "nav": navigation(with_lab), "use_directory_urls": False,
            "theme": {"name": "material", "font": False, "features": ["navigation.tabs"]},
            "markdown_extensions": ["attr_list"], "hooks": [__file__], "extra_css": ["site.css"]}))
        for page in sorted(Path().rglob("*.md")):
            page.write_text(render(page, sections, with_lab), "utf8")
        run(sys.executable, "-m", "mkdocs", "build", cwd=Path(work))
        os.chdir("../site")
        os.remove("404.html")  # its links work only at a server's root
        if with_lab:
            run("node", "tools/website/lab.mjs", PROGRAM, MODULE, Path("lab").resolve())
            Path("index.html").write_text(TO_THE_LAB, "utf8")
        for old in site.iterdir():
            shutil.rmtree(old) if old.is_dir() else old.unlink()
        manifest.write_text("\n".join(map(str, Path().rglob("*"))), "utf8")
        shutil.copytree(".", site, dirs_exist_ok=True)
    print(f"site: wrote {site}. Copy that folder to any web server.")


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]).resolve(), "--lab" in sys.argv[2:])
    except OSError as error:
        fail(str(error))
