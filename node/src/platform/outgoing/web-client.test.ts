import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer, type Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { forbidden } from "./address-filter.ts";
import { configuredSites, ruleOfConfigured, SiteRules, WebClient } from "./web-client.ts";

test("a configured site may be private, but never a cloud metadata address", () => {
  const networksOf = (address: string, host = "site.example") =>
    ([undefined, "private", "public"] as const).filter(
      (networks) => forbidden(address, 8081, ruleOfConfigured(host, 8081, networks)) === undefined,
    );
  expect(networksOf("8.8.8.8")).toEqual([undefined, "private", "public"]);
  for (const address of ["127.0.0.1", "10.0.0.5", "fd00::5"]) {
    expect(networksOf(address), address).toEqual([undefined, "private"]);
    expect(networksOf(address, address), address).toEqual([undefined, "private"]);
  }
  for (const address of ["169.254.169.254", "fe80::1", "100.100.100.200", "fd00:ec2::254"]) {
    expect(networksOf(address), address).toEqual([]);
    // The node's administrator may configure any address.
    expect(networksOf(address, address), address).toEqual([undefined]);
  }
});

test("a public site cannot lead into the node's network by changing its address", () => {
  const rules = new SiteRules({ isNamed: () => true });
  const isAllowed = (address: string) => forbidden(address, 80, rules.ruleOf("site.example", 80)) === undefined;
  expect(isAllowed("127.0.0.1")).toBe(true);
  rules.found("site.example", 80, ["8.8.8.8"]);
  expect(isAllowed("8.8.4.4")).toBe(true);
  expect(isAllowed("127.0.0.1")).toBe(false);
});

test("configuring a site with http also covers https, but no other port", () => {
  const sites = ["http://wiki.example/a", "https://[::1]/", "http://wiki.example:8080/"].map((url) =>
    configuredSites(new URL(url)),
  );
  expect(sites).toEqual([["wiki.example:80", "wiki.example:443"], ["::1:80", "::1:443"], ["wiki.example:8080"]]);
});

test.each([
  [false, "only configured hosts may have private addresses"],
  [true, "check the configured host name"],
])("a refused site (configured: %s) gets advice that is not about peers", async (isConfigured, advice) => {
  await using server = createServer((_request, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new WebClient({ isNamed: () => isConfigured, networks: "public" });
  const message = await client.request("GET", url, {}, AbortSignal.timeout(20_000)).then(
    () => "",
    (error: Error) => error.message,
  );
  await client.close();
  expect(message).toContain(`connecting to ${url} is not allowed: 127.0.0.1 is not public (loopback); ${advice}`);
  expect(message).not.toContain("peer");
});

test("a request can be aborted while the server delays the TLS handshake", async () => {
  const sockets: Socket[] = [];
  await using server = createTcpServer((socket) => sockets.push(socket.resume())).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = new WebClient({ isNamed: () => true });
  const stop = new AbortController();
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const failure = client.request("GET", url, {}, stop.signal).catch((error: unknown) => error);
  await once(server, "connection");
  stop.abort();
  const first = await Promise.race([failure, setImmediate("still waiting")]);
  for (const socket of sockets) socket.destroy();
  await client.close();
  expect(first).toBe(stop.signal.reason);
});
