/** A real API server accepts and refuses what every CEL rule should. */
import { KINDS, type KindName } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { CelCase } from "../../crds/test/cel-cases/case.ts";
import { CEL_CASES } from "../../crds/test/cel-cases.ts";
import { rulesOf } from "../../crds/test/cel-rules.ts";
import { type ApiResponse, type ApiUser, apiUser } from "../testkit/api-server/api-user.ts";
import { applyKinds, makeNamespace, pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";

const NAMESPACE = `cel-${crypto.randomUUID().slice(0, 8)}`;
const cleanUp = new AsyncDisposableStack();
let admin: ApiUser;
let objects = 0;

beforeAll(async () => {
  const server = await sharedApiServer();
  admin = cleanUp.use(await apiUser(server.kubeconfigPath));
  await applyKinds(admin);
  await makeNamespace(admin, NAMESPACE);
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** Creates the case's object, or stores the old one and updates it. */
async function attempt(kind: KindName, { name, old, spec }: CelCase): Promise<ApiResponse> {
  const metadata = { name: name ?? `case-${objects++}` };
  const object = { apiVersion: "archivestream.io/v1alpha1", kind, metadata };
  const create = (body: object) => admin.ask({ method: "POST", path: pathOf(kind, NAMESPACE), body });
  if (old === undefined) return create({ ...object, spec });
  const stored = await create({ ...object, spec: old });
  expect(stored.body.message).toBeUndefined();
  return admin.ask({
    method: "PUT",
    path: pathOf(kind, NAMESPACE, metadata.name),
    body: { ...object, metadata: { ...metadata, resourceVersion: stored.body.metadata?.resourceVersion }, spec },
  });
}

const messages = new Map(
  (Object.keys(KINDS) as KindName[]).flatMap((kind) => rulesOf(kind).map(({ rule }) => [rule.id, rule.message])),
);

/** What the API server puts before a rule's message: the kind of error, sometimes the value. */
const LABEL = /^(Invalid value|Forbidden|Required value): /;

/** An evaluation error that counts as a rejection: CEL has no other way to test whether a time zone is known. */
const REFUSING = /unknown time zone \S+ evaluating rule: $/;

/** The rule's message without the API server's prefix. The message of a rule that failed to evaluate is kept whole. */
function ruleMessage(said: string, wanted: string): string {
  const words = said.endsWith(wanted) ? said.slice(0, -wanted.length) : said;
  const label = words.replace(REFUSING, "");
  return LABEL.test(label) && !label.includes("evaluating rule") ? said.slice(words.length) : said;
}

describe.each(Object.entries(CEL_CASES))("%s", (id, { kind, accepts, refuses }) => {
  it.concurrent.each(accepts)("accepts: $why", async (one) => {
    const { status, body } = await attempt(kind, one);
    expect(body.message).toBeUndefined();
    expect(status).toBe(one.old === undefined ? 201 : 200);
  });

  it.concurrent.each(refuses)("refuses: $why", async (one) => {
    const { status, body } = await attempt(kind, one);
    expect(status, body.message).toBe(422);
    const wanted = messages.get(id) ?? "";
    expect(body.details?.causes?.map(({ message = "" }) => ruleMessage(message, wanted))).toEqual([wanted]);
  });
});

const collection = (fields: object) => ({ collections: [{ name: "a", access: "Public", ...fields }] });

it.each(["30d", "1y", "2w", "1y2w3d4h5m6s7ms", "299y9999w99999d", "30m1h"])(
  "accepts the embargo %s",
  async (embargo) => {
    const { status, body } = await attempt("ArchiveNode", { why: embargo, spec: collection({ embargo }) });
    expect(status, body.message).toBe(201);
  },
);

it.each<[string, CelCase["spec"]]>([
  ["a duration such as", collection({ embargo: "30 days" })],
  ["a duration such as", { discovery: { ttl: "soon" } }],
  ["y (at most 299)", collection({ embargo: "300y" })],
  ["without B", { storage: { size: "10GB" } }],
  ["without B", collection({ quota: "10GiB" })],
  ["with a prefix length", collection({ networks: ["192.0.2.7"] })],
  ["with a prefix length", { allowInCrawls: { networks: ["192.0.2.0/33"] } }],
  ["begins with https://", { crawl: [{ name: "a", seeds: ["www.example.org"] }] }],
  ["lower-case letters", { crawl: [{ name: "My crawl", seeds: ["https://example.org"] }] }],
  ["must have minute", { crawl: [{ name: "a", seeds: ["https://example.org"], schedule: "daily" }] }],
])("explains a value that does not match its pattern: %s", async (words, spec) => {
  const { body } = await attempt("ArchiveNode", { why: words, spec });
  expect(body.message).toContain(words);
  expect(body.message).not.toContain("evaluating rule");
});
