import fastify from "fastify";
import { expect, test } from "vitest";
import { createAuthentication, type RecognisedCallers, recognisePeer } from "./authenticate.ts";

const READER = "192.0.2.7";

test("the address of a reader counts only where DNS rebinding is impossible", async () => {
  await using app = fastify({ trustProxy: (_address, hop) => hop === 0 });
  app.decorate("proxies", { forwardedBy: "local-proxy" });
  const callerOf = createAuthentication({ holderOf: () => undefined, peerOf: () => undefined });
  app.get("/", async (request) => callerOf(request));
  const addressWith = async (headers: Readonly<Record<string, string>>) => {
    const remoteAddress = "x-forwarded-for" in headers ? "127.0.0.1" : READER;
    const answer = await app.inject({ url: "/", remoteAddress, headers });
    return answer.json<{ readonly address?: string }>().address;
  };

  expect(await addressWith({ host: "archive.example.org" })).toBeUndefined();
  expect(await addressWith({ host: "archive.example.org", "sec-fetch-site": "none" })).toBe(READER);
  for (const host of ["198.51.100.1", "198.51.100.1:8480", "[2001:db8::1]", "[2001:db8::1]:8480", "localhost:8480"]) {
    expect(await addressWith({ host })).toBe(READER);
  }

  const forwarded = { host: "198.51.100.1", "x-forwarded-for": READER };
  expect(await addressWith(forwarded)).toBeUndefined();
  expect(await addressWith({ ...forwarded, "x-forwarded-proto": "https" })).toBe(READER);
});

test.each(["session", "certificate"])(
  "a policy's request is marked as such when a %s identifies the peer",
  async (means) => {
    await using app = fastify();
    const peer = { kind: "peer", nodeId: "a".repeat(64), isTrusted: true } as const;
    const known: RecognisedCallers = new WeakMap();
    const callerOf = createAuthentication({ holderOf: () => undefined, peerOf: () => peer }, known);
    app.get("/", async (request) => {
      if (means === "certificate") recognisePeer(known, request, peer);
      return callerOf(request);
    });
    const headers = { "asfp-copy-access": "Public", ...(means === "session" && { authorization: "ASFP token" }) };
    expect((await app.inject({ url: "/", headers })).json()).toEqual({ ...peer, policyCopy: "public" });
  },
);
