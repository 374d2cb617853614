/** Runners get a new plan when a change is announced, and only if it concerns them. */
import { afterEach, expect, test, vi } from "vitest";
import type { FederationDocument } from "../../../contract/documents/documents.ts";
import type { PlanInput } from "./plan.ts";
import { PolicyFollower } from "./policy-follower.ts";

const POLICY = { name: "copies", intervalSeconds: 1 };
const PEER = { nodeID: "a".repeat(64), endpoints: [] };

afterEach(() => void vi.useRealTimers());

function startFollower(initial: Partial<FederationDocument> | undefined) {
  vi.useFakeTimers();
  const events: string[] = [];
  const listeners: (() => void)[] = [];
  let document = initial;
  const runner = (name: string) => ({
    follow: async (plan: PlanInput) => void events.push(`${name}: ${plan.document.policies.length}`),
    stop: async () => void events.push(`${name} stopped`),
  });
  const federation = vi.fn(() => document as FederationDocument | undefined);
  const follower = new PolicyFollower(
    {
      federation,
      nodeId: () => "",
      collections: () => [],
      logger: { error: () => {} },
      onSettingsChange: (listener) => void listeners.push(listener),
    },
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

test("only the runners that a change affects get a new plan", async () => {
  const { follower, events, change } = startFollower(undefined);
  const pulling = { peers: [], policies: [POLICY] };
  expect(await change(pulling)).toEqual(["pulls: 1", "announcements: 0", "dry runs: 0"]);
  expect(await change({ ...pulling, sequence: 2 })).toEqual([]);
  expect(await change({ ...pulling, dryRuns: [POLICY] })).toEqual(["dry runs: 1"]);
  expect(await change(pulling)).toEqual(["dry runs: 0"]);
  expect(await change({ ...pulling, peers: [PEER] })).toEqual(["pulls: 1"]);
  await follower.stop();
  expect(events.splice(0)).toEqual(["pulls stopped", "announcements stopped", "dry runs stopped"]);
  expect(await change({ ...pulling, announcements: [POLICY] })).toEqual([]);
});
