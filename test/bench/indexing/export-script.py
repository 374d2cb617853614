"""Exports the texts or the links of WARC files as JSON Lines with FastWARC and Resiliparse, and prints the processor time as JSON.

Like a node, it detects encodings and languages, and gives each target of a page once, as an absolute URL with its text.
"""

import json
import sys
import time
from urllib.parse import urljoin

from fastwarc.warc import ArchiveIterator, WarcRecordType
from resiliparse.extract.html2text import extract_plain_text
from resiliparse.parse.encoding import detect_encoding
from resiliparse.parse.html import HTMLTree
from resiliparse.parse.lang import detect_fast


def texts(tree, _url):
    text = extract_plain_text(tree, preserve_formatting=False, alt_texts=True)
    yield {"language": detect_fast(text[:1000])[0], "title": tree.title, "text": text}


def links(tree, url):
    written = {}
    # Without the slice, iterating takes quadratic time.
    for element in tree.document.query_selector_all("a[href], area[href], link[href], [src]")[:]:
        written.setdefault((element.getattr("href") or element.getattr("src") or "").partition("#")[0], element)
    for link, element in written.items():
        try:
            target = urljoin(url, link)
        except ValueError:
            continue
        if link and target.startswith("http"):
            is_page = element.tag in ("a", "area")
            text = " ".join(element.text.split()) if is_page else element.getattr("alt")
            yield {"relation": "page" if is_page else "resource", "target": target, "text": text or None}


def main(job):
    began = time.process_time()
    rows_of = {"texts": texts, "links": links}[job["rows"]]
    rows = 0
    with open(job["output"], "w", encoding="utf-8") as output:
        for path in job["files"]:
            with open(path, "rb") as stream:
                for record in ArchiveIterator(stream, record_types=WarcRecordType.response):
                    if record.http_content_type != "text/html":
                        continue
                    payload = record.reader.read()
                    tree = HTMLTree.parse_from_bytes(payload, record.http_charset or detect_encoding(payload, from_html_meta=True))
                    origin = {"url": record.headers["WARC-Target-URI"], "timestamp": record.headers["WARC-Date"]}
                    for row in rows_of(tree, origin["url"]):
                        output.write(json.dumps(origin | row, ensure_ascii=False) + "\n")
                        rows += 1
    print(json.dumps({"cpuSeconds": time.process_time() - began, "rows": rows}))


main(json.loads(sys.argv[1]))
