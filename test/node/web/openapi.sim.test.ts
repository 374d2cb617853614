/** The OpenAPI document is complete. `openapi-requests.test.ts` checks that the node behaves as it says. */
import { beforeAll, expect, test } from "vitest";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { type AnyOperation, bindingOf } from "../../../node/src/operations/operation.ts";
import { PROBLEMS } from "../../../node/src/web/responses/problem.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";

interface Operation {
  readonly parameters?: readonly { readonly required?: boolean; readonly schema: object }[];
  readonly responses: Record<string, { readonly content?: Record<string, unknown> }>;
}

let text: string;

beforeAll(async () => {
  await using node = await startArchiveNode();
  await using client = nodeClient(node.url, { ca: node.caPem });
  ({ text } = await client.call("/api/v1/openapi.json"));
});

test("documents every path, with problem responses for errors", () => {
  const document = JSON.parse(text) as {
    openapi: string;
    paths: Record<string, Record<string, Operation>>;
  };
  expect(document.openapi).toBe("3.1.0");
  const derived = Object.values<AnyOperation>(OPERATIONS).flatMap((operation) => bindingOf(operation)?.route ?? []);
  const documented = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replaceAll(/\{(\w+)\}/g, ":$1")}`),
  );
  expect(documented).toEqual(expect.arrayContaining(derived));
  const ofOperations = new Set(derived.map((route) => route.replace(/^\S+ /, "").replaceAll(/:(\w+)/g, "{$1}")));
  expect(
    Object.keys(document.paths)
      .filter((path) => !ofOperations.has(path))
      .sort(),
  ).toEqual([
    "/api/v1/archive-copies",
    "/api/v1/campaign-offers/{owner}/{campaign}/acceptance",
    "/api/v1/campaign-offers/{owner}/{campaign}/seeds",
    "/api/v1/campaigns/{name}/approval",
    "/api/v1/campaigns/{name}/commands",
    "/api/v1/campaigns/{name}/seeds",
    "/api/v1/campaigns/{name}/seeds/removal",
    "/api/v1/campaigns/{name}/sites",
    "/api/v1/campaigns/{name}/sites.csv",
    "/api/v1/campaigns/{name}/terms",
    "/api/v1/collections",
    "/api/v1/collections/{collection}/check",
    "/api/v1/collections/{collection}/checks",
    "/api/v1/collections/{collection}/compare",
    "/api/v1/collections/{collection}/copies/files",
    "/api/v1/collections/{collection}/copies/files/{hash}/fetch",
    "/api/v1/collections/{collection}/copies/report",
    "/api/v1/collections/{collection}/missing",
    "/api/v1/collections/{collection}/site-records.csv",
    "/api/v1/collections/{collection}/site-report.csv",
    "/api/v1/collections/{collection}/sites",
    "/api/v1/collections/{collection}/sites.xml",
    "/api/v1/collections/{collection}/sites/{host}",
    "/api/v1/collections/{collection}/text-changes",
    "/api/v1/collections/{name}/export",
    "/api/v1/collections/{name}/uploads",
    "/api/v1/collections/{name}/uploads/{id}",
    "/api/v1/collections/{name}/wacz",
    "/api/v1/collections/{name}/warcs",
    "/api/v1/collections/{name}/warcs/{hash}",
    "/api/v1/collections/{name}/warcs/{hash}/content",
    "/api/v1/collections/{name}/withdrawn-pages/preview",
    "/api/v1/coverage",
    "/api/v1/coverage/{id}",
    "/api/v1/coverage/{id}/sites",
    "/api/v1/coverage/{id}/sites.csv",
    "/api/v1/coverage/{id}/sites.txt",
    "/api/v1/damaged-files",
    "/api/v1/federation/attestations",
    "/api/v1/federation/audit",
    "/api/v1/federation/blob/{hash}",
    "/api/v1/federation/blob/{hash}/availability",
    "/api/v1/federation/blob/{hash}/pieces",
    "/api/v1/federation/blob/{hash}/retain",
    "/api/v1/federation/blobs",
    "/api/v1/federation/calls/{id}",
    "/api/v1/federation/campaigns/definition",
    "/api/v1/federation/campaigns/log",
    "/api/v1/federation/campaigns/offers",
    "/api/v1/federation/campaigns/reports",
    "/api/v1/federation/campaigns/reports/wait",
    "/api/v1/federation/campaigns/seeds",
    "/api/v1/federation/campaigns/wait",
    "/api/v1/federation/captures",
    "/api/v1/federation/captures/{collection}/{stamp}/{*}",
    "/api/v1/federation/collections",
    "/api/v1/federation/control",
    "/api/v1/federation/copies",
    "/api/v1/federation/copies/verify",
    "/api/v1/federation/coverage",
    "/api/v1/federation/crawls/{campaign}",
    "/api/v1/federation/documents/wait",
    "/api/v1/federation/groups/adopted",
    "/api/v1/federation/groups/list",
    "/api/v1/federation/groups/memberships",
    "/api/v1/federation/groups/notice",
    "/api/v1/federation/groups/status",
    "/api/v1/federation/handshake",
    "/api/v1/federation/inventory",
    "/api/v1/federation/invitation",
    "/api/v1/federation/mirrors/changes",
    "/api/v1/federation/mirrors/image",
    "/api/v1/federation/mirrors/notice",
    "/api/v1/federation/mirrors/offers",
    "/api/v1/federation/mirrors/record",
    "/api/v1/federation/mirrors/wait",
    "/api/v1/federation/peers",
    "/api/v1/federation/probe",
    "/api/v1/federation/profile",
    "/api/v1/federation/read/captures",
    "/api/v1/federation/read/index",
    "/api/v1/federation/read/version",
    "/api/v1/federation/relay/{node_id}",
    "/api/v1/federation/search",
    "/api/v1/federation/sync",
    "/api/v1/federation/sync/changes",
    "/api/v1/federation/sync/index",
    "/api/v1/federation/sync/originals",
    "/api/v1/federation/sync/reconcile",
    "/api/v1/federation/sync/select",
    "/api/v1/federation/sync/sources",
    "/api/v1/federation/sync/stopped",
    "/api/v1/federation/sync/withheld",
    "/api/v1/federation/tunnel",
    "/api/v1/federation/withdrawals",
    "/api/v1/operations/{name}",
    "/api/v1/search",
    "/api/v1/search/export",
    "/api/v1/url-lists",
    "/cdx/search/cdx",
    "/cdx/search/xd",
    "/timegate/{*}",
    "/timemap/{format}/{*}",
    "/wasapi/v1/webdata",
    "/wayback/available",
    "/{collection}/cdx",
    "/{collection}/timegate/{*}",
    "/{collection}/timemap/{format}/{*}",
    "/{collection}/{stamp}/{*}",
  ]);
  for (const [path, methods] of Object.entries(document.paths)) {
    for (const [method, { responses, parameters = [] }] of Object.entries(methods)) {
      const withDefault = parameters.filter(({ schema }) => "default" in schema);
      expect(withDefault.filter(({ required }) => required === true)).toEqual([]);
      expect(responses["4XX"]?.content, `${method} ${path}`).toHaveProperty(["application/problem+json"]);
    }
  }
});

test("lists every problem code that a response may carry", () => {
  const lists = [...text.matchAll(/"enum":(\[[^\]]*"bad-request"[^\]]*\])/g)].map(
    ([, list]) => JSON.parse(list ?? "[]") as string[],
  );
  expect(lists.length).toBeGreaterThan(0);
  for (const list of lists) expect(list).toEqual(Object.keys(PROBLEMS));
});
