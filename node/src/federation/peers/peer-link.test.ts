/** Which calls a link makes while it tries whether a failing peer is back. */
import { expect, test } from "vitest";
import { REVERSE } from "../../protocol/reverse.ts";
import { PeerLink, type PeerLinkParts } from "./peer-link.ts";

test("connections that a host asks for are attempted beside the trial call, and other calls are not", async () => {
  const parts = {
    trust: { admits: () => ({ kind: "trusted" }), mayDial: () => true, signedAddressesOf: () => undefined },
    table: { get: () => undefined, failed: () => {} },
    authored: () => undefined,
    nowMs: () => 0,
  };
  const link = new PeerLink("a".repeat(64), parts as unknown as PeerLinkParts);
  const { signal } = new AbortController();
  const call = (upgrade?: string) =>
    link
      .call({ method: "GET", path: "/", headers: {}, upgrade }, signal, async () => undefined)
      .catch((error: unknown) => error);
  for (const _ of [1, 2, 3]) await call();
  link.resetBackoff();
  const [attempted, refused] = [{ code: "NO_ENDPOINT" }, { code: "BREAKER_OPEN" }];
  expect(await Promise.all([call(), call(REVERSE.upgrade), call()])).toMatchObject([attempted, attempted, refused]);
});
