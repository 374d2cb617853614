"""Runs Trac in a folder. `fill` creates it from `articles.json`, and prints the paths of its pages. `serve PORT` serves it."""

import json
import sqlite3
import sys
from pathlib import Path

# Trac reads these, which Python no longer has.
sqlite3.version, sqlite3.version_info = "2.6.0", (2, 6, 0)

from trac.env import Environment
from trac.ticket.model import Ticket
from trac.web import standalone
from trac.wiki.model import WikiPage

PEOPLE = ["ann", "bob", "eve"]


def write(environment: Environment, name: str, versions: list[str]) -> None:
    for text in versions:
        page = WikiPage(environment, name)
        page.text = text
        page.save("ann", "")


def name_of(title: str) -> str:
    return title.title().replace(" ", "")


def fill(environment: Environment, articles: list[dict]) -> None:
    # The help pages link to other sites, and would be most of the wiki.
    for (name,) in environment.db_query("SELECT DISTINCT name FROM wiki"):
        WikiPage(environment, name).delete()
    written, reported = articles[:24], articles[24:]
    titles = {article["title"] for article in written}
    write(environment, "WikiStart", ["Welcome to our town. " + name_of(written[0]["title"])])
    for article in written:
        links = " ".join(name_of(title) for title in article["links"] if title in titles)
        write(environment, name_of(article["title"]), [f"{text}\n\n{links}" for text in article["versions"]])

    for number, article in enumerate(reported):
        ticket = Ticket(environment)
        ticket.populate(
            {
                "summary": article["title"],
                "description": article["versions"][0],
                "reporter": PEOPLE[number % 3],
                "status": "new",
                "type": ["defect", "task"][number % 2],
                "priority": ["major", "minor", "critical"][number % 3],
                "milestone": f"milestone{1 + number % 4}",
                "component": f"component{1 + number % 2}",
            }
        )
        ticket.insert()
        for comment in article["comments"][:2]:
            ticket.save_changes("bob", comment)
        if number % 4 == 1:
            ticket["status"], ticket["resolution"] = "closed", "fixed"
            ticket.save_changes("eve", "Done.")

    for table, column in [("wiki", "name"), ("ticket", "id"), ("milestone", "name")]:
        for (name,) in environment.db_query(f"SELECT DISTINCT {column} FROM {table}"):
            print("/" if name == "WikiStart" else f"/{table}/{name}")


folder, command = Path(sys.argv[1]), sys.argv[2]
home = str(folder / "town")
if command == "fill":
    created = Environment(home, create=True, options=[("project", "name", "Town")])
    fill(created, json.loads((folder / "articles.json").read_text()))
else:
    sys.argv[1:] = ["--single-env", "--hostname=127.0.0.1", f"--port={sys.argv[3]}", home]
    standalone.main()
