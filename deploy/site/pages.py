"""Makes pages of the site from those of the repository, which are written for GitHub."""
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
SOURCE = "https://github.com/plimsoll/plimsoll/blob/main/"


def slug(heading, _separator):
    """Names a heading as GitHub does, so that links to it work in both places."""
    return re.sub(r"[^a-z0-9_-]", "", heading.lower().replace(" ", "-"))


def menu():
    """Follows docs/README.md: a heading is a part, a bold line is a group in it, and the first link of a list item is a page."""
    parts = [{"Overview": "overview.md"}, {"Contents": "README.md"}]
    for line in (ROOT / "docs/README.md").read_text(encoding="utf-8").splitlines():
        if line.startswith("## "):
            part = group = []
            parts.append({line[3:]: part})
        elif line.startswith("**"):
            group = []
            part.append({line.strip("*"): group})
        elif link := re.match(r"- \[(.*?)\]\((.*?)\)", line):
            group.append({link[1]: link[2]})
    return parts + [{"Contributing": SOURCE + "CONTRIBUTING.md"}]


def on_config(config):
    config["nav"] = menu()
    config["mdx_configs"]["toc"]["slugify"] = slug
    return config


def on_files(files, config):
    """The repository's README.md becomes overview.md, because docs/ has a README.md too."""
    overview = File("overview.md", str(ROOT), config["site_dir"], config["use_directory_urls"])
    overview.abs_src_path = str(ROOT / "README.md")
    files.append(overview)
    return files


def on_page_markdown(markdown, page, config, files):
    at = posixpath.dirname(page.file.src_path)
    folder = "" if page.file.src_path == "overview.md" else posixpath.join("docs", at)

    def moved(match):
        before, target, anchor = match.groups("")
        if ":" in target or not target:
            return match.group(0)
        path = posixpath.normpath(posixpath.join(folder, target))
        if path == "README.md":
            path = "docs/overview.md"
        if not path.startswith("docs/") or path.endswith(".yaml"):
            return before + SOURCE + path + anchor
        if before != "](" and not page.is_index:  # MkDocs leaves HTML alone, and each page gets a folder of its own
            before += "../"
        return before + posixpath.relpath(path, posixpath.join("docs", at)) + anchor

    markdown = re.sub(r"(?m)^\[!\[.*\n", "", markdown)  # badges come from elsewhere
    # The theme has a switch between light and dark, which a picture has to follow.
    markdown = re.sub(r'<picture>.*?srcset="(.*?)".*?(<img .*?src=")(.*?)(".*?)</picture>', r"\2\3#only-light\4\2\1#only-dark\4", markdown, flags=re.S)
    markdown = re.sub(r'(\]\(|srcset="|src=")([^)\s"#]*)(#[^)\s"]*)?', moved, markdown)
    return "\n".join(_spaced(markdown.split("\n")))


def _spaced(lines):
    """GitHub lets a list or a table follow a paragraph at once; Python's Markdown wants an empty line between them."""
    block, before, fenced = re.compile(r"- |\| |\|--|\d+\. "), "", False
    for line in lines:
        if line.startswith("```"):
            fenced = not fenced
        elif not fenced and block.match(line) and before and not block.match(before) and not before.startswith(" "):
            yield ""
        yield line
        before = line
