"""Runs Roundup in a folder. `fill ORIGIN` creates it from `articles.json`, and prints the paths of its pages. `serve PORT` serves it."""

import json
import subprocess
import sys
from pathlib import Path
from wsgiref.simple_server import make_server

from roundup import instance
from roundup.cgi.wsgi_handler import RequestDispatcher

folder, command, address = Path(sys.argv[1]), sys.argv[2], sys.argv[3]
home = str(folder / "town")


def fill() -> None:
    admin = [str(Path(sys.executable).with_name("roundup-admin")), "-i", home]
    settings = f"tracker_web={address}/,mail_domain=town.example,mail_host=localhost,mail_debug={folder}/mail.log"
    subprocess.run([*admin, "install", "classic", "sqlite", settings], check=True, stdout=sys.stderr)
    subprocess.run([*admin, "initialise", "not-a-secret"], check=True, stdout=sys.stderr)
    database = instance.open(home).open("admin")
    for number, article in enumerate(json.loads((folder / "articles.json").read_text())):
        texts = [article["versions"][0], *article["comments"][:1]]
        messages = [database.msg.create(content=text, author="1") for text in texts]
        database.issue.create(
            title=article["title"], messages=messages, priority=str(1 + number % 5), status=str(1 + number % 7)
        )
    database.commit()
    for kind in ["issue", "msg"]:
        for number in database.getclass(kind).list():
            print(f"/{kind}{number}")


if command == "fill":
    fill()
else:
    make_server("127.0.0.1", int(address), RequestDispatcher(home)).serve_forever()
