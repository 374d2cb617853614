import { once } from "node:events";
import { connect } from "node:net";
import { Registry } from "prom-client";
import { expect, test, vi } from "vitest";
import { nodeClient } from "../../../test/testkit/clients/node-client.ts";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { createApp } from "./app.ts";
import { createDeferredApp } from "./deferred-app.ts";
import { createHttpMetrics } from "./metrics.ts";

/** An app that echoes bodies, and whose routes are added when `finish` is called. */
async function deferred() {
  const work = new RunningWork();
  const metrics = createHttpMetrics(new Registry());
  const options = { logger: createLogger("error", "test"), metrics, listener: "web", work };
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  const create = vi.fn(async () => {
    await promise;
    return createApp(options)
      .post("/", async ({ body }) => body)
      .get("/own", async () => "of a site");
  });
  const app = createDeferredApp(
    { ...options, pathPrefix: "/archive", sites: { includes: (host) => host === "site.localhost" } },
    create,
    createApp({ ...options, pathPrefix: "/archive" }).get("/own", async () => "own"),
  );
  const url = await app.listen({ host: "127.0.0.1", port: 0 });
  const echo = async (body: string) => (await fetch(url, { method: "POST", body })).text();
  return { server: app.server, url, work, create, finish, echo, [Symbol.asyncDispose]: () => app.close() };
}

test("routes are added once, at the first request, and requests that arrive meanwhile are served", async () => {
  await using app = await deferred();
  expect(app.create).not.toHaveBeenCalled();
  const echoes = [];
  for (const body of ["first", "second"]) {
    echoes.push(app.echo(body));
    await once(app.server, "request");
  }
  app.finish();
  expect([...(await Promise.all(echoes)), await app.echo("third")]).toEqual(["first", "second", "third"]);
  expect(app.create).toHaveBeenCalledOnce();
});

test("the listening app handles its own paths, except on the host of a site", async () => {
  await using app = await deferred();
  await using client = nodeClient(app.url);
  for (const path of ["/own", "/archive/own", "/%6fwn?query"]) expect((await client.call(path)).text).toBe("own");
  expect(app.create).not.toHaveBeenCalled();
  app.finish();
  expect((await client.call("/own", { headers: { host: "site.localhost" } })).text).toBe("of a site");
  expect((await client.call("/own")).text).toBe("own");
});

test("a failure to add the routes ends only the requests that waited for it", async () => {
  await using app = await deferred();
  app.create.mockRejectedValueOnce(new Error("too many open files"));
  app.finish();
  await expect(app.echo("first")).rejects.toThrow("fetch failed");
  expect(await app.echo("second")).toBe("second");
});

test("a client that leaves before the routes are added does not delay a stop", async () => {
  await using app = await deferred();
  const client = connect(Number(new URL(app.url).port), "127.0.0.1");
  client.write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  const [, response] = (await once(app.server, "request")) as [unknown, NodeJS.EventEmitter];
  client.destroy();
  await once(response, "close");
  app.finish();
  expect(await app.echo("next")).toBe("next");
  expect(await app.work.finished(AbortSignal.timeout(5_000))).toBe(true);
});
