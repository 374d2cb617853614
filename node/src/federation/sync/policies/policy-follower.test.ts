/** Runs restart when a change of the document is announced, and only if their own policies or the peers changed. */
import { afterEach, expect, test, vi } from "vitest";
import type { FederationDocument } from "../../../contract/documents.ts";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { PolicyFollower, type PolicyRun } from "./policy-follower.ts";

const POLICY = { name: "copies", intervalSeconds: 1 };
const PEER = { nodeID: "a".repeat(64), endpoints: [] };

afterEach(() => void vi.useRealTimers());

function startFollower(initial: Partial<FederationDocument> | undefined) {
  vi.useFakeTimers();
  const events: string[] = [];
  const listeners: (() => void)[] = [];
  let document = initial;
  const runner = (name: string) => ({
    run: async ({ policies, signal, previous }: PolicyRun) => {
      await previous;
      if (policies.length === 0) return;
      events.push(`start ${name}`);
      await aborted(signal);
      events.push(`end ${name}`);
    },
  });
  const federation = vi.fn(() => document as FederationDocument | undefined);
  const follower = new PolicyFollower(
    { federation, onFederationChange: (listener) => void listeners.push(listener) },
    { policies: runner("pulls"), announcements: runner("announcements"), dryRuns: runner("dry runs") },
  );
  follower.start();
  /** @returns the events since the last call */
  const change = async (next: Partial<FederationDocument>) => {
    document = next;
    for (const listener of listeners) listener();
    await vi.advanceTimersByTimeAsync(1_000);
    return events.splice(0);
  };
  return { follower, federation, events, change };
}

test("the document is not polled", async () => {
  const { federation } = startFollower({ peers: [PEER], policies: [POLICY] });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(federation).toHaveBeenCalledOnce();
});

test("only the runs that a change affects restart, after the previous ones have ended", async () => {
  const { follower, events, change } = startFollower(undefined);
  const pulling = { peers: [], policies: [POLICY] };
  expect(await change(pulling)).toEqual(["start pulls"]);
  expect(await change({ ...pulling, sequence: 2 })).toEqual([]);
  expect(await change({ ...pulling, dryRuns: [POLICY] })).toEqual(["start dry runs"]);
  expect(await change(pulling)).toEqual(["end dry runs"]);
  expect(await change({ ...pulling, peers: [PEER] })).toEqual(["end pulls", "start pulls"]);
  await follower.stop();
  expect(events.splice(0)).toEqual(["end pulls"]);
  expect(await change({ ...pulling, announcements: [POLICY] })).toEqual([]);
});
