import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { editsInMemory } from "../../../../../../test/testkit/components/settings-in-memory.ts";
import { AccessPolicy } from "../../../../archive/access.ts";
import { type Grants, grantsOf } from "../../../../archive/caller.ts";
import { WithdrawnPages } from "../../../../archive/withdrawals/withdrawn-pages.ts";
import { createLogger } from "../../../../platform/observability/logging.ts";
import { createApp } from "../../../../web/app.ts";
import { createHttpMetrics } from "../../../../web/metrics.ts";
import { createAuthentication } from "../../../../web/requests/authenticate.ts";
import { enforceRoles } from "../../../../web/requests/enforce-roles.ts";
import { pageWithdrawalApiRoutes } from "./api.ts";

const HOLDERS: Readonly<Record<string, Grants>> = {
  "token-of-collection": grantsOf("administrator", "web"),
  "token-of-archive": grantsOf("administrator", undefined),
};

test("only an administrator of the whole archive asks its peers to withdraw a page", async () => {
  const edits = editsInMemory();
  const withdrawnPages = new WithdrawnPages(edits);
  const unasked = () => Promise.reject(new Error("nobody asks for it"));
  const asked: unknown[] = [];
  const app = createApp({
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    listener: "web",
    idleMs: 10_000,
  });
  const guards = {
    access: new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: createAuthentication({
      holderOf: (offered) => {
        const grants = HOLDERS[offered];
        return grants && { kind: "token", grants };
      },
      peerOf: () => undefined,
    }),
  };
  enforceRoles(app, guards);
  await app.register(pageWithdrawalApiRoutes, {
    ...guards,
    withdrawnPages: Object.assign(withdrawnPages, {
      preview: unasked,
      covered: async () => ({ captures: 0, isCut: false, addresses: [], first: undefined, last: undefined }),
      stillShownIn: async () => [],
      variantsOf: async () => [],
      relatedTo: unasked,
      filesEverWith: unasked,
      filesWithHidden: unasked,
      previewLoss: unasked,
      previewGain: unasked,
      restrictedOf: unasked,
      mayHavePages: unasked,
      mayHaveCaptures: unasked,
      attachedRanges: unasked,
      hiddenWithConversions: () => undefined,
      withHiddenAttachments: unasked,
      withHiddenCaptures: unasked,
    }),
    pageFiles: { attachOrphans: async () => true },
    withdrawalRequests: { sent: { send: async (request) => asked.push(request) } },
    changes: { record: async () => {} },
    collectionList: { all: () => [], checkOwn: () => {} },
  });
  const url = await app.listen({ port: 0, host: "127.0.0.1" });
  const withdraw = async (token: string, query: string) => {
    const response = await fetch(`${url}/api/v1/collections/web/withdrawn-pages${query}`, {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify({ address: "http://example.org/people/ann", reason: "privacy" }),
    });
    await response.arrayBuffer();
    return response.status;
  };
  expect(await withdraw("token-of-collection", "?askPeers=true")).toBe(403);
  expect(withdrawnPages.of("web")).toEqual([]);
  expect(await withdraw("token-of-collection", "")).toBe(200);
  expect(asked).toEqual([]);
  expect(await withdraw("token-of-archive", "?askPeers=true")).toBe(200);
  expect(asked).toEqual([{ address: "http://example.org/people/ann", reason: "privacy" }]);
  await app.close();
});
