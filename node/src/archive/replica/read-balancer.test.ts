/** Which member gets a read, in orders of events that real processes cannot be made to keep. */
import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { ReadBalancer } from "./read-balancer.ts";
import { urlsOfMember } from "./replica-urls.ts";

/** Each member responds with its name, once its promise in `world` has resolved. */
async function archiveOfPods(...pods: readonly string[]) {
  const world = { nowMs: 0, content: "first", replicas: Promise.resolve(), primary: Promise.resolve() };
  const balancer = new ReadBalancer({
    urlsOf: (member) => urlsOfMember(member, { name: "library-0", url: "https://library-0.pods.example:8443" }),
    connect: (url) => ({
      request: async ({ method }, signal) => {
        await unlessAborted(world.replicas, signal);
        const body = Readable.from([Buffer.from(new URL(url).hostname.replace(".pods.example", ""))]);
        return {
          status: method === "GET" ? 204 : 200,
          headers: {},
          body: Object.assign(body, { dump: async () => {} }),
        };
      },
      close: async () => {},
    }),
    credentials: async () => ({}),
    state: () => ({ content: world.content }),
    metrics: { answered: () => {}, fellBack: () => {} },
    logger: { warn: () => {} },
    monotonicMs: () => world.nowMs,
  });
  const read = async (signal = new AbortController().signal, hedgeMs = 600_000): Promise<string> => {
    const runLocally = (during: AbortSignal) => unlessAborted(world.primary, during).then(() => "primary");
    return String(
      await balancer.run({ kind: { name: "list", needsText: false }, input: {}, hedgeMs, runLocally }, signal),
    );
  };
  for (const pod of pods) balancer.seen(pod);
  expect(await read()).toBe("primary");
  await nextTurn();
  return { world, read };
}

test("the pods of this archive share the reads, for as long as they follow the journal", async () => {
  const { world, read } = await archiveOfPods("library-1", "library-reader-0", "other-1");
  expect([await read(), await read()]).toEqual(["library-1", "library-reader-0"]);
  expect((await Promise.all([read(), read(), read()])).sort()).toEqual(["library-1", "library-reader-0", "primary"]);
  world.nowMs += 61_000;
  expect(await read()).toBe("primary");
});

test("a response is discarded if the primary changed meanwhile", async () => {
  const { world, read } = await archiveOfPods("library-1");
  const response = read();
  world.content = "second";
  expect(await response).toBe("primary");
});

test("a replica that hangs gets no more reads, although the peer gave up first", async () => {
  const { world, read } = await archiveOfPods("library-1");
  world.replicas = new Promise(() => {});
  await expect(read(AbortSignal.timeout(1))).rejects.toMatchObject({ name: "TimeoutError" });
  world.nowMs += 200;
  expect(await read()).toBe("primary");
});

test("a slow replica still answers if the primary is slower", async () => {
  const { world, read } = await archiveOfPods("library-1");
  world.primary = new Promise(() => {});
  world.replicas = new Promise((resolve) => setTimeout(resolve, 20));
  expect(await read(undefined, 1)).toBe("library-1");
});

test("a short time limit does not take a replica out of use", async () => {
  const { world, read } = await archiveOfPods("library-1");
  const released = Promise.withResolvers<void>();
  world.replicas = released.promise;
  expect(await read(undefined, 1)).toBe("primary");
  released.resolve();
  await nextTurn();
  expect(await read()).toBe("library-1");
});

test("a slow replica still answers if the primary fails", async () => {
  const { world, read } = await archiveOfPods("library-1");
  world.primary = Promise.reject(new Error("overloaded"));
  world.primary.catch(() => {});
  world.replicas = new Promise((resolve) => setTimeout(resolve, 40));
  expect(await read(undefined, 20)).toBe("library-1");
});

test("a read does not run twice while both members are busy", async () => {
  const { world, read } = await archiveOfPods("library-1");
  await read();
  world.replicas = new Promise((resolve) => setTimeout(resolve, 20));
  world.primary = world.replicas;
  const responses = Promise.all([read(undefined, 1), read()]);
  world.primary = Promise.resolve();
  expect(await responses).toEqual(["library-1", "primary"]);
});
