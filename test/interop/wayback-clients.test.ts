/**
 * Existing clients for the Wayback Machine and for Archive-It read this archive when only the address is changed.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const PAGE = "http://example.org/page";
const MONTHS = ["01", "02", "03", "04", "05"].map((month) => `2020${month}15120000`);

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
  const { stdout } = await promisify(execFile)(python, ["-c", CLIENTS, node.webUrl ?? ""]);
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
