/** The rate limit of coverage requests applies before their bodies are parsed. */
import fastify from "fastify";
import { expect, test } from "vitest";
import type { Caller } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { COVERAGE } from "../../../protocol/coverage-messages.ts";
import { addStrictJson } from "../../../web/requests/strict-json.ts";
import { type SiteSummaryRoutesOptions, siteSummaryRoutes } from "./peer-api.ts";

const SIGNED = { "signature-input": "sig=()" };

/** @returns for each request with a damaged body, the message of its error */
async function refusals(caller: Partial<Caller>, headers: object, times: number): Promise<readonly string[]> {
  await using app = fastify();
  addStrictJson(app);
  app.setErrorHandler((error, _request, reply) => reply.code(500).type("text/plain").send(String(error)));
  const options: Partial<SiteSummaryRoutesOptions> = {
    callerOf: () => caller as Caller,
    hasSearch: true,
    isPrivate: () => false,
    monotonicMs: () => 0,
  };
  await app.register(siteSummaryRoutes, options as SiteSummaryRoutesOptions);
  const request = { url: FEDERATION_PATH + COVERAGE.path, headers: { "content-type": "application/json", ...headers } };
  const messages: string[] = [];
  while (messages.length < times) messages.push((await app.inject({ ...request, method: "POST", body: "{" })).body);
  return messages;
}

test.each([{}, SIGNED])("a body is not parsed beyond the limit, or without a peer (%j)", async (headers) => {
  const messages = await refusals({ kind: "peer", nodeId: "a", isTrusted: false }, headers, 41);
  expect(messages.slice(-2)).toEqual([
    expect.stringContaining("not valid JSON"),
    expect.stringContaining("too many requests"),
  ]);
  expect(await refusals({ kind: "anonymous" }, headers, 1)).toEqual([expect.stringContaining("only peers")]);
});
