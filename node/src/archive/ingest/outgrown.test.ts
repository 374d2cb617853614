import { expect, test } from "vitest";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { addInPlaceOf, type OutgrownDeps } from "./outgrown.ts";
import { WithdrawnFiles } from "./withdrawn-files.ts";

test.each(["short", "long"])("a request for the %s file waits until the replacement is complete", async (named) => {
  const origin = { kind: "source", source: "old" } as const;
  const answers: Record<string, unknown> = { blob: { origin, captures: 1 }, formerFiles: [] };
  const index = { read: async (call: string) => answers[call] } as unknown as OutgrownDeps["index"];
  const lock = new Semaphore();
  const steps: string[] = [];
  const deps: OutgrownDeps = {
    index,
    withdrawnFiles: new WithdrawnFiles(index),
    withdraw: async () => steps.push("replaced") > 0,
    noteLonger: async () => {},
    lockVersion: ({ hash }) => lock.acquire(hash),
  };
  let request: Promise<unknown> | undefined;
  await addInPlaceOf(deps, { hash: "short", size: 1 }, { collection: "web", hash: "long", origin }, async () => {
    request = lock.acquire(named).then(() => steps.push("request"));
    return { captures: 2 };
  });
  await request;
  expect(steps).toEqual(["replaced", "request"]);
});
