import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test, vi } from "vitest";
import { Downloads } from "../../../archive/locations/download.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { readUrlFields } from "../../../platform/url-lists/url-list.ts";
import { urlSource } from "./url-source.ts";

/** @param failure - replaces the result of the request with HTTPS */
async function fallsBack(path: string, failure?: PeerError): Promise<boolean> {
  let isAsked = false;
  await using server = createServer((_request, response) => {
    isAsked = true;
    response.end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const list = readUrlFields([`127.0.0.1:${(server.address() as AddressInfo).port}/${path}`]);
  await using downloads = new Downloads(list.urls.map(({ url }) => url));
  if (failure !== undefined) vi.spyOn(downloads, "request").mockRejectedValueOnce(failure);
  for await (const listed of urlSource(list, downloads).list(new AbortController().signal))
    expect(listed).toHaveProperty("key");
  return isAsked;
}

test("a URL without a scheme is read with HTTP from a server without TLS, whatever words it has", async () => {
  expect(await fallsBack("certificate.warc")).toBe(true);
});

test.each([
  ["ECONNREFUSED", { step: "tcp" }, true],
  ["ECONNRESET", {}, true],
  ["DEPTH_ZERO_SELF_SIGNED_CERT", {}, false],
  ["INVALID_CA", {}, false],
  ["A_FUTURE_CODE", {}, false],
] as const)("after %s %j, HTTP is tried: %s", async (code, details, isTried) => {
  const cause = Object.assign(new Error("failed"), { code });
  const failure = new PeerError("UNREACHABLE", { endpoint: "", reason: "failed", ...details }, { cause });
  expect(await fallsBack("a.warc", failure)).toBe(isTried);
});
