/**
 * The OpenAPI document is accurate: schemathesis (MIT) generates requests from it and checks every response against it.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { type AnyOperation, bindingOf } from "../../../node/src/operations/operation.ts";
import { CACHE } from "../../../tools/cluster/cache-folder.mjs";
import { PYTHON_PINS, pythonEnv } from "../../interop/python-env.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const EXAMPLES = FULL ? 500 : 5;
/** `coverage` tries the boundaries of every parameter, in thousands of requests. */
const PHASES = FULL ? "examples,coverage,fuzzing" : "examples,fuzzing";
/** Schemathesis needs minutes of CPU time to generate the nested bodies of a single path. */
const RUN_MS = FULL ? 5_400_000 : 900_000;
const USUAL_REJECTIONS = ["400", "401", "403", "404", "405", "406", "409", "415", "422", "428", "429", "5xx"];
/** An invalid request can also be too large, which is noticed first. */
const REJECTIONS = [...USUAL_REJECTIONS, "413", "414", "431"];
const SEED = process.env["ARCHIVE_TEST_SEED"] ?? "20261124";
/** The operations that change something, and that are harmless with generated input. */
const FUZZED_CHANGES = /v1\/(archive-copies|sources|invitations)|\/(withdrawn-pages\/:id|copies\/verification|note)$/;
/**
 * With generated input, these would make the node contact other hosts, or remove what the other requests need.
 * `test/node/operations` and `test/node/campaigns/api.sim.test.ts` test them.
 */
const DISABLED = [
  "POST /api/v1/campaigns",
  "POST /api/v1/operations/{name}",
  ...Object.values<AnyOperation>(OPERATIONS).flatMap((operation) => {
    const { route = "GET" } = bindingOf(operation) ?? {};
    return route.startsWith("GET") || FUZZED_CHANGES.test(route) ? [] : route.replaceAll(/:(\w+)/g, "{$1}");
  }),
];

/**
 * Real path values, so that not every response is a 404. No schema can describe a valid WARC body or a valid query, so
 * rejecting schema-valid data is correct there.
 */
async function settings(node: ArchiveNodeProcess): Promise<string> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const store = async (url: string): Promise<string> => {
    const stored = await client.call("/api/v1/collections/default/warcs", {
      method: "POST",
      headers: { authorization: `Bearer ${node.token}`, "content-type": "application/warc" },
      body: gzipEach([warcinfo(), pageRecord(url)]),
    });
    return (stored.json as { hash: string }).hash;
  };
  const hash = await store("http://example.org/");
  const refusing = [
    "POST /api/v1/collections/{name}/warcs",
    "POST /api/v1/collections/{name}/wacz",
    "GET /api/v1/search",
    "GET /api/v1/search/export",
    // No schema can describe a valid URL, or a time range that does not end before it begins.
    "GET /api/v1/collections/{name}/wacz",
    "POST /api/v1/collections/{name}/withdrawn-pages",
    "GET /api/v1/collections/{name}/withdrawn-pages/preview",
    "POST /api/v1/federation/withdrawals",
    "GET /{collection}/cdx",
    "GET /wasapi/v1/webdata",
    "GET /cdx/search/cdx",
    "GET /cdx/search/xd",
    // The schema cannot describe an unknown cursor, or a list that is too long.
    "GET /api/v1/federation/sync/changes",
    "POST /api/v1/federation/sync",
    "POST /api/v1/federation/search",
    // Schemathesis opens no WebSockets.
    "GET /api/v1/federation/tunnel",
    // Its messages are not JSON.
    "POST /api/v1/federation/sync/reconcile",
    // Additional fields make it a two-round handshake, with rules that no schema can express.
    "POST /api/v1/federation/handshake",
    "POST /api/v1/federation/invitation",
    // No schema can describe a checksum or a duration.
    "POST /api/v1/invitations",
    "POST /api/v1/invitations/accept",
    // It needs one of two parameters.
    "GET /api/v1/collections/{collection}/tags",
    // No schema can describe a list of sites.
    "POST /api/v1/coverage",
    // A generated id is not that of an archive.
    "POST /api/v1/archive-copies",
    // No schema can describe an allowed location.
    "PUT /api/v1/sources/{source}",
    // A generated node id is not that of a trusted peer.
    "GET /api/v1/campaign-offers",
    "GET /api/v1/campaign-offers/{owner}/{campaign}/seeds",
    "POST /api/v1/campaign-offers/{owner}/{campaign}/acceptance",
    // The dates of a period.
    "GET /api/v1/coverage/{id}",
    "GET /api/v1/collections/{collection}/site-report",
    "GET /api/v1/collections/{collection}/site-report.csv",
    // No schema can describe the address of a site.
    "GET /api/v1/collections/{collection}/site-records",
    "GET /api/v1/collections/{collection}/site-records/state",
  ];
  const lenient = refusing.map(
    (name) => `[[operations]]\ninclude-name = "${name}"\nchecks.positive_data_acceptance.enabled = false\n`,
  );
  // Any request may have further headers. The schema knows neither the size limit nor the free space.
  const tooLarge = [
    'checks.positive_data_acceptance.expected-statuses = ["2xx", "404", "409", "413", "429", "507"]',
    'checks.not_a_server_error.expected-statuses = ["2xx", "3xx", "4xx", "507"]',
  ].join("\n");
  const tolerant = ["POST /api/v1/collections/{name}/uploads", "PATCH /api/v1/collections/{name}/uploads/{id}"].map(
    (name) => `[[operations]]\ninclude-name = "${name}"\nchecks.negative_data_rejection.enabled = false\n${tooLarge}\n`,
  );
  // 508 is the protocol's status for a forwarded query. A federated search responds however short its deadline is; a
  // local search may fail if the deadline is too short, so that is not requested here.
  const statuses = [
    `[[operations]]\ninclude-name = "POST /api/v1/federation/search"\nchecks.not_a_server_error.expected-statuses = ["2xx", "3xx", "4xx", "508"]\n`,
    '[[operations]]\ninclude-name = "GET /api/v1/search"\nparameters = { "query.scope" = "federation" }\n',
    // There is no report until the copies have been counted.
    `[[operations]]\ninclude-name = "GET /api/v1/collections/{collection}/copies/report"\nchecks.not_a_server_error.expected-statuses = ["2xx", "3xx", "4xx", "503"]\n`,
    // There is no export until the sites have been counted.
    `[[operations]]\ninclude-name = "GET /api/v1/collections/{collection}/sites.xml"\nchecks.not_a_server_error.expected-statuses = ["2xx", "3xx", "4xx", "503"]\n`,
    // No schema can describe a valid date. The other operations with dates get generated ones: see `refusing`.
    '[[operations]]\ninclude-name = "GET /api/v1/collections/{collection}/check"\nparameters = { "query.timestamp" = "2014-05-31" }\n',
    '[[operations]]\ninclude-name = "GET /api/v1/collections/{collection}/missing"\nparameters = { "query.timestamp" = "2014-05-31" }\n',
    // No schema can describe the names of encodings.
    '[[operations]]\ninclude-name = "POST /api/v1/url-lists"\nparameters = { "query.encoding" = "windows-1251" }\n',
    ...DISABLED.map((name) => `[[operations]]\ninclude-name = "${name}"\nenabled = false\n`),
    // Keeps the file that the other requests use.
    `[[operations]]\ninclude-name = "DELETE /api/v1/collections/{name}/warcs/{hash}"\nparameters = { "path.hash" = "${await store("http://example.net/")}" }\n`,
  ];
  const rejections = `[checks.negative_data_rejection]\nexpected-statuses = ${JSON.stringify(REJECTIONS)}\n\n`;
  return `${rejections}[parameters]\nname = "default"\ncollection = "default"\nhash = "${hash}"\n\n${[...lenient, ...tolerant, ...statuses].join("\n")}`;
}

test(
  `a live server responds to ${EXAMPLES} generated requests per path as documented`,
  async () => {
    const { bin } = await pythonEnv(PYTHON_PINS.schemathesis);
    await using node = await startArchiveNode();
    // The first request builds the document, and Schemathesis waits only ten seconds for it.
    await using client = nodeClient(node.url, { ca: node.caPem });
    const { paths } = (await client.call("/api/v1/openapi.json")).json as { paths: Record<string, object> };
    await using cwd = await tempDir("schemathesis");
    await writeFile(join(cwd.path, "schemathesis.toml"), await settings(node));
    const args = ["run", `${node.url}/api/v1/openapi.json`, "--tls-verify", node.caFile, "--no-color"];
    // Shrinking a large body takes longer than the whole test may, and then the failure is never printed.
    const limits = ["--max-examples", String(EXAMPLES), "--seed", SEED, "--phases", PHASES, "--no-shrink"];
    // Examples of earlier runs would change the requests.
    const fresh = ["--generation-database", "none"];
    // A slow machine is not a failure.
    const patience = ["--request-timeout", "60", "--suppress-health-check", "too_slow"];
    // With the token, so that the rate limit for anonymous clients does not interfere.
    const token = ["--header", `Authorization: Bearer ${node.token}`, "--exclude-checks", "ignored_auth"];
    const run = await promisify(execFile)(
      join(bin, "schemathesis"),
      [...args, ...limits, ...fresh, ...patience, ...token],
      {
        cwd: cwd.path,
        // Keeps the Unicode tables, which take seconds to compute.
        env: { ...process.env, HYPOTHESIS_STORAGE_DIRECTORY: join(CACHE, "hypothesis") },
        timeout: RUN_MS,
        maxBuffer: 64 * 1024 * 1024,
      },
    ).catch((error: { stdout?: string; stderr?: string }) => ({
      stdout: `FAILED\n${error.stdout ?? ""}`,
      stderr: error.stderr ?? "",
    }));
    expect(run.stdout, `${run.stdout}\n${run.stderr}\n${node.log().slice(-4_000)}`).not.toContain("FAILED");
    const operations = Object.values(paths).flatMap((methods) => Object.keys(methods));
    expect(run.stdout).toContain(`Tested: ${operations.length - DISABLED.length}`);
  },
  RUN_MS + 20_000,
);
