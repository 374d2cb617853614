import { setImmediate as nextTurn } from "node:timers/promises";
import type { StopResponse } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { AdminError } from "./errors.ts";
import type { FencedArchive, FencedPod } from "./fenced-archive.ts";
import { StopListener } from "./stop-listener.ts";

const POD: FencedPod = {
  pod: "a/duo-0",
  podName: "duo-0",
  uid: "uid-0",
  isReady: true,
  address: "",
  port: 0,
  serverName: "",
};

function listening() {
  const calls: (PromiseWithResolvers<StopResponse> & { isPodDeleted: boolean; signal: AbortSignal })[] = [];
  const polled: string[] = [];
  let primary: FencedArchive["primary"] = POD;
  const listener = new StopListener({
    client: {
      awaitStop: (_target, { isPodDeleted }, signal) => {
        const call = { ...Promise.withResolvers<StopResponse>(), isPodDeleted, signal };
        calls.push(call);
        return call.promise;
      },
    },
    clock: {
      now: () => 0,
      monotonicMs: () => 0,
      after: (_delayMs, callback) => {
        queueMicrotask(callback);
        return () => {};
      },
    },
    archive: () => ({ id: "", term: 0, revision: 0, primary, successor: undefined, revokedChoice: undefined }),
    pollNow: (uid) => polled.push(uid),
    failed: (error) => expect.unreachable(String(error)),
  });
  const observe = (next: FencedArchive["primary"]): void => {
    primary = next;
    listener.update("a/duo");
  };
  observe(POD);
  return { calls, polled, observe };
}

test("a primary is asked again after a failure or a quiet period, and polled when it is told to stop", async () => {
  const { calls, polled } = listening();
  calls[0]?.reject(new AdminError("UNREACHABLE", { pod: POD.pod, reason: "ECONNREFUSED" }));
  await nextTurn();
  calls[1]?.resolve({ isStopping: false });
  await nextTurn();
  expect(polled).toEqual([]);
  calls[2]?.resolve({ isStopping: true });
  await nextTurn();
  expect(polled).toEqual([POD.uid]);
});

test("a primary learns at once that its pod is deleted, and the request ends with the pod", () => {
  const { calls, observe } = listening();
  observe(POD);
  observe({ ...POD, isDeleted: true });
  expect(calls.map(({ isPodDeleted, signal }) => [isPodDeleted, signal.aborted])).toEqual([
    [false, true],
    [true, false],
  ]);
  observe("absent");
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, true]);
});
