"""Makes WARC files searchable with FastWARC, Resiliparse and Tantivy, and prints the processor time and some results as JSON.

Like a node, it hashes each file, verifies both digests of each record, detects encodings and languages, and indexes the
URL of each image. Words are stemmed and have positions, and texts are stored. With `writtenForms`, the words
are also indexed as they are written, with positions.
"""

import hashlib
import json
import sys
import time

import tantivy
from fastwarc.warc import ArchiveIterator, WarcRecordType
from resiliparse.extract.html2text import extract_plain_text
from resiliparse.parse.encoding import detect_encoding
from resiliparse.parse.html import HTMLTree
from resiliparse.parse.lang import detect_fast

# The languages of the corpus for which Tantivy has a stemmer. A field has one analyser, so each has its own fields.
STEMMERS = {"ar": "arabic", "de": "german", "en": "english", "es": "spanish", "fr": "french", "pt": "portuguese", "ru": "russian"}
LANGUAGES = [*STEMMERS, "other"]
# The least processor time: more threads, or less memory, would write more segments and merge them.
WRITER = {"heap_size": 256_000_000, "num_threads": 1}
# Needs no language, so one pair of fields serves all. Languages without a stemmer have only written forms anyway.
WRITTEN = "written"


def create_index(folder):
    schema = tantivy.SchemaBuilder()
    schema.add_text_field("url", stored=True)
    for name in ("date", "mime"):
        schema.add_text_field(name, stored=True, fast=True, tokenizer_name="raw", index_option="basic")
    for language in LANGUAGES:
        for name in ("title", "body"):
            schema.add_text_field(f"{name}_{language}", stored=True, tokenizer_name=language, index_option="position")
    for name in ("title", "body"):
        schema.add_text_field(f"{name}_{WRITTEN}", tokenizer_name=WRITTEN, index_option="position")
    index = tantivy.Index(schema.build(), path=folder)
    for language in [*LANGUAGES, WRITTEN]:
        analyser = tantivy.TextAnalyzerBuilder(tantivy.Tokenizer.simple())
        analyser = analyser.filter(tantivy.Filter.remove_long(64)).filter(tantivy.Filter.lowercase())
        if language in STEMMERS:
            analyser = analyser.filter(tantivy.Filter.stemmer(STEMMERS[language]))
        index.register_tokenizer(language, analyser.build())
    return index


def document_of(record, has_written_forms):
    document = tantivy.Document()
    document.add_text("url", record.headers["WARC-Target-URI"])
    document.add_text("date", record.headers["WARC-Date"])
    document.add_text("mime", record.http_content_type)
    is_page = record.http_content_type == "text/html"
    if not record.verify_payload_digest(consume=not is_page):
        raise ValueError(f"wrong payload digest in {record.record_id}")
    if is_page:
        payload = record.reader.read()
        tree = HTMLTree.parse_from_bytes(payload, record.http_charset or detect_encoding(payload, from_html_meta=True))
        text = extract_plain_text(tree, preserve_formatting=False, alt_texts=True)
        detected = detect_fast(text[:1000])[0]
        language = detected if detected in STEMMERS else "other"
        for form in [language, WRITTEN] if has_written_forms and language in STEMMERS else [language]:
            document.add_text(f"title_{form}", tree.title or "")
            document.add_text(f"body_{form}", text)
    return document


def main(job):
    began = time.process_time()
    hash_seconds = 0
    index = create_index(job["index"])
    writer = index.writer(**WRITER)
    for path in job["files"]:
        with open(path, "rb") as stream:
            before = time.thread_time()
            hashlib.file_digest(stream, "sha256")
            hash_seconds += time.thread_time() - before
        with open(path, "rb") as stream:
            for record in ArchiveIterator(stream, parse_http=False):
                if not record.verify_block_digest():
                    raise ValueError(f"wrong block digest in {record.record_id}")
                if record.record_type == WarcRecordType.response:
                    record.parse_http()
                    writer.add_document(document_of(record, job["writtenForms"]))
    writer.commit()
    writer.wait_merging_threads()
    cpu_seconds = time.process_time() - began

    index.reload()
    searcher = index.searcher()
    bodies = [f"body_{language}" for language in ([WRITTEN, "other"] if job["writtenForms"] else LANGUAGES)]
    hits = [searcher.search(index.parse_query(query, bodies), 50).hits for query in job["queries"]]
    found = [[searcher.doc(address)["url"][0] for _score, address in of_query] for of_query in hits]
    print(json.dumps({"cpuSeconds": cpu_seconds, "hashSeconds": hash_seconds, "captures": searcher.num_docs, "found": found}))


main(json.loads(sys.argv[1]))
