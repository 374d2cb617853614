/**
 * Existing clients for the Wayback Machine and for Archive-It read this archive when only the address is changed.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const PAGE = "http://example.org/page";
const MONTHS = ["01", "02", "03", "04", "05"].map((month) => `2020${month}15120000`);

/** By default, cdx_toolkit pauses for 3 s between requests. */
const WITHOUT_PAUSES = { env: { ...process.env, CDXT_DEFAULT_MIN_RETRY_INTERVAL: "0.01" } };

/** Each prints what it found as one JSON object, by the client's name. */
const CLIENTS = `
import json, sys
server = sys.argv[1] + "/cdx/search/cdx"
page = "${PAGE}"

from waybackpy import WaybackMachineCDXServerAPI
def waybackpy(**asked):
    api = WaybackMachineCDXServerAPI(page, "test", **asked)
    api.endpoint = server
    return api
found = {"waybackpy": [one.timestamp for one in waybackpy(limit=2).snapshots()]}
found["waybackpy near"] = waybackpy().near(year=2020, month=3, day=14).timestamp
found["waybackpy filter"] = [one.timestamp for one in waybackpy(filters=["statuscode:404"], collapses=["timestamp:4"]).snapshots()]

import wayback._client
wayback._client.CDX_SEARCH_URL = server
records = list(wayback.WaybackClient().search(page, limit=2, resolve_revisits=True))
found["wayback"] = [one.timestamp.strftime("%Y%m%d%H%M%S") for one in records]
found["wayback status"] = [one.status_code for one in records]

import cdx_toolkit
cdx = cdx_toolkit.CDXFetcher(source=server)
found["cdx_toolkit"] = [one["timestamp"] for one in cdx.iter(page, filter="status:200")]
found["cdx_toolkit get"] = [one["url"] for one in cdx.get("example.org/*", limit=1)]
json.dump(found, sys.stdout)
`;

test("waybackpy, wayback and cdx_toolkit find all captures, page after page", async () => {
  const { python } = await pythonEnv(PYTHON_PINS.clients);
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  const records = MONTHS.map((time, index) =>
    warcRecord({
      uri: PAGE,
      date: time.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z"),
      block: httpResponse({ status: index === 4 ? 404 : 200, body: `page ${index}` }),
    }),
  );
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
  const { stdout } = await promisify(execFile)(python, ["-c", CLIENTS, node.webUrl ?? ""], WITHOUT_PAUSES);
  expect(JSON.parse(stdout)).toEqual({
    waybackpy: MONTHS,
    "waybackpy near": MONTHS[2],
    "waybackpy filter": [MONTHS[4]],
    wayback: MONTHS,
    "wayback status": [200, 200, 200, 200, 404],
    cdx_toolkit: MONTHS.slice(0, 4),
    "cdx_toolkit get": [PAGE],
  });
});

const SITE = "https://town.example/";
const MENU = `${SITE}caf%C3%A9?a=1&b=x,y&next=%2Fhall%3Fa%3D1`;

/**
 * Each client fetches captures, and warcio reads the same from the file. A capture is printed as its URL, time, status and
 * the digest of its body. The clients' default hosts are replaced, and any request to another host fails before it is sent.
 */
const FETCHES = `
import datetime, hashlib, json, re, sys, requests
from warcio.archiveiterator import ArchiveIterator
node, warc, folder = sys.argv[1:]
site = "${SITE}"
send = requests.Session.send
def send_to_node(session, request, **options):
    assert request.url.startswith(node + "/"), request.url
    return send(session, request, **options)
requests.Session.send = send_to_node

digits = lambda time: time.strftime("%Y%m%d%H%M%S")
def row(url, time, status, body): return [url, time, int(status), hashlib.sha256(body).hexdigest()]
def of_record(record):
    time = re.sub(r"\\D", "", record.rec_headers["WARC-Date"])[:14]
    return row(record.rec_headers["WARC-Target-URI"], time, record.http_headers.get_statuscode(), record.content_stream().read())
def read(path):
    with open(path, "rb") as file:
        return sorted(of_record(record) for record in ArchiveIterator(file) if record.rec_type == "response")
found = {"warcio": read(warc)}

import cdx_toolkit.cli
for name, index in ("default", "/default/cdx"), ("web", "/cdx/search/cdx"):
    cdx_toolkit.cli.main(["--source", node + index, "--wb", f"{node}/{name}", "warc", "--prefix", f"{folder}/{name}", "town.example/*"])
    found["cdxt " + name] = read(f"{folder}/{name}-000000.extracted.warc.gz")

import wayback, wayback._client, wayback._utils
wayback._client.CDX_SEARCH_URL = node + "/cdx/search/cdx"
wayback._utils.MEMENTO_URL_TEMPLATE = node + "/web/{timestamp}{mode}/{url}"
wayback._utils.MEMENTO_URL_PATTERN = re.compile("^" + re.escape(node) + r"/web/(\\d+)(\\w\\w_)?/(.+)$")
client = wayback.WaybackClient(wayback.WaybackSession(retries=0, search_calls_per_second=0, memento_calls_per_second=0))
of_memento = lambda one: row(one.url, digits(one.timestamp), one.status_code, one.content)
found["wayback"] = sorted(of_memento(client.get_memento(one, follow_redirects=False)) for one in client.search("town.example/*"))
early = datetime.datetime(2015, 1, 1, tzinfo=datetime.timezone.utc)
loosely = dict(exact=False, target_window=datetime.timedelta(days=9999))
found["wayback, another time"] = of_memento(client.get_memento(site, early, **loosely))
moved = next(client.search(site + "old"))
found["wayback, redirect"] = of_memento(client.get_memento(moved))
view = client.get_memento(site + "old", early, mode=wayback.Mode.view, **loosely)
found["wayback, view"] = [view.url, digits(view.timestamp), view.mode, len(view.history), "Home of 2020" in view.text]
try: client.get_memento(site, early)
except wayback.exceptions.MementoPlaybackError: found["wayback, exact"] = "refused"

from waybackpy import WaybackMachineAvailabilityAPI
def available(url, ask):
    api = WaybackMachineAvailabilityAPI(url, "test")
    api.endpoint, api.api_call_time_gap = node + "/wayback/available", 0
    time = digits(ask(api).timestamp())
    response = requests.get(api.archive_url.replace(time, time + "id_"))
    return row(url, time, response.status_code, response.content)
found["waybackpy"] = [
    available(site, lambda api: api.oldest()),
    available(site, lambda api: api.near(year=2020, month=5, day=1)),
    available(site + "gone", lambda api: api.newest()),
]

from memento_client import MementoClient
def of_link(link):
    response = requests.get(link["uri"][0])
    return row(response.links["original"]["url"], digits(link["datetime"]), response.status_code, response.content)
for gate in "/timegate/", "/default/timegate/", "/web/":
    # Given the address of a capture, it learns the original's from there, and does not ask the live site.
    client = MementoClient(timegate_uri=node + gate, check_native_timegate=False)
    info = client.get_memento_info(f"{node}/default/2019id_/{site}", datetime.datetime(2021, 5, 1))
    found["memento_client " + gate] = {name: of_link(link) for name, link in info["mementos"].items()}
json.dump(found, sys.stdout)
`;

type Row = readonly [url: string, time: string, status: number, digest: string];

test("cdx_toolkit, wayback, waybackpy and memento_client fetch the bytes and times that warcio reads", async () => {
  const { python } = await pythonEnv(PYTHON_PINS.clients);
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  await using folder = await tempDir("wayback-clients");
  const capture = (uri: string, date: string, { headers, ...response }: HttpSpec) =>
    warcRecord({
      uri,
      date,
      // cdx_toolkit dates its records by this header.
      block: httpResponse({ ...response, headers: { Date: new Date(date).toUTCString(), ...headers } }),
    });
  const warc = gzipEach([
    ...[2019, 2020, 2021, 2022, 2023].map((year) =>
      capture(SITE, `${year}-05-06T07:08:09Z`, { body: `Home of ${year}` }),
    ),
    capture(MENU, "2020-05-06T07:08:10Z", { body: "Café" }),
    capture(`${SITE}a%20b.png`, "2020-05-06T07:08:11Z", {
      headers: { "Content-Type": "image/png" },
      body: Uint8Array.from({ length: 256 }, (_, byte) => byte),
    }),
    capture(`${SITE}old`, "2020-05-06T07:08:00Z", { status: 301, headers: { Location: "/" }, body: "" }),
    capture(`${SITE}gone`, "2020-05-06T07:08:12Z", { body: "Otters" }),
    capture(`${SITE}gone`, "2022-05-06T07:08:12Z", { status: 404, body: "Nothing here" }),
  ]);
  expect((await archive.upload(warc)).status).toBe(201);
  const file = join(folder.path, "town.warc.gz");
  await writeFile(file, warc);
  const { stdout, stderr } = await promisify(execFile)(
    python,
    ["-c", FETCHES, node.webUrl ?? "", file, folder.path],
    WITHOUT_PAUSES,
  );
  const found = JSON.parse(stdout) as { readonly warcio: readonly Row[] };
  const { warcio } = found;
  const at = (year: number, url = SITE) => warcio.find((row) => row[0] === url && row[1].startsWith(String(year)));
  const mementos = { first: at(2019), prev: at(2020), closest: at(2021), next: at(2022), last: at(2023) };
  expect(stderr).not.toContain("should have had a memento URL");
  expect(warcio).toHaveLength(10);
  expect(found).toEqual({
    warcio,
    "cdxt default": warcio,
    "cdxt web": warcio,
    wayback: warcio,
    "wayback, another time": at(2019),
    "wayback, redirect": at(2020),
    "wayback, view": [SITE, "20200506070809", "", 1, true],
    "wayback, exact": "refused",
    waybackpy: [at(2019), at(2020), at(2020, `${SITE}gone`)],
    "memento_client /timegate/": mementos,
    "memento_client /default/timegate/": mementos,
    "memento_client /web/": mementos,
  });
});

test("wasapi-client downloads the files of a collection and verifies their checksums", async () => {
  const { bin } = await pythonEnv(PYTHON_PINS.clients);
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  const { bytes, sha256 } = sampleFile({ name: "offered", pages: 1 });
  expect((await archive.upload(bytes)).status).toBe(201);
  await using folder = await tempDir("wasapi-client");
  const from = ["-b", `${node.webUrl}/wasapi/v1/webdata`, "--collection", "default", `--token=${node.token}`];
  const { stdout } = await promisify(execFile)(join(bin, "wasapi-client"), [...from, "-d", folder.path, "-p", "1"]);
  const name = `${sha256}.warc.gz`;
  expect(stdout).toContain("Successful downloads: 1");
  expect(await readdir(folder.path)).toContain(name);
  expect(await readFile(join(folder.path, name))).toEqual(bytes);
});
