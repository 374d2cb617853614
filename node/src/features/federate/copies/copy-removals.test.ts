/** The order of a withdrawal and its check. */
import { expect, test } from "vitest";
import { CopyRemovals, type RemovalParts } from "./copy-removals.ts";

test("a file is withdrawn although its check never ends", async () => {
  const limit = new AbortController();
  const steps: string[] = [];
  const openPromises = () => {
    steps.push("check");
    queueMicrotask(() => limit.abort());
    return Promise.withResolvers().promise;
  };
  const removals = new CopyRemovals({
    services: { blobs: { blob: async () => ({ hash: "a" }) }, collectionList: { all: () => [] } },
    sync: { keeping: { openPromises } },
  } as unknown as RemovalParts);
  const withdraw = async () => steps.push("withdraw");
  const { removed } = await removals.during([{ collection: "news", files: ["a"] }], withdraw, limit.signal);
  expect(steps).toEqual(["withdraw", "check"]);
  expect(removed?.isCut).toBe(true);
});

test("a collection gives no promises from before its check until its removal has ended", async () => {
  const steps: string[] = [];
  const stopPromising = (name: string) => {
    steps.push(`stop ${name}`);
    return { [Symbol.dispose]: () => void steps.push("resume") };
  };
  const removals = new CopyRemovals({
    services: { collectionList: { all: () => [{ name: "news", mirror: { isIndexOnly: true } }] } },
    copyMap: { leave: () => new DisposableStack() },
    sync: { keeping: { stopPromising, openPromises: async () => steps.push("check") && new Map() } },
  } as unknown as RemovalParts);
  const remove = async () => steps.push(await Promise.resolve("remove"));
  await removals.during([{ collection: "news", files: "all" }], remove, new AbortController().signal);
  expect(steps).toEqual(["stop news", "check", "remove", "resume"]);
});
