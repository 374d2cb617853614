/** States that normally pass warn only if they last. */
import type { ArchiveNodeStatus, Condition } from "@archivestream/crds";
import { expect, test } from "vitest";
import { isPropagating, transitionNotes } from "../controllers/archive-node/status/transitions.ts";
import { awaitsPeers, policyNotes } from "../controllers/sync-policy/events.ts";
import { HeldWarnings, PATIENCE_MS } from "./held-warnings.ts";
import type { Conditioned } from "./transitions.ts";

/** @param conditions - such as `Ready False NotAvailable`, all since the time 0 */
const status = (...conditions: readonly string[]) => ({
  conditions: conditions.map((text) => {
    const [type, status, reason] = text.split(" ");
    return { type, status, reason, message: "", lastTransitionTime: "1970-01-01T00:00:00Z" } as Condition;
  }),
});

const RULES = {
  ArchiveNode: { notes: transitionNotes, mayPass: isPropagating },
  SyncPolicy: { notes: policyNotes, mayPass: awaitsPeers },
};

/** An operator that has just started. @returns a function that reconciles, and returns the Events and the delay */
function started(kind: keyof typeof RULES, stored: Conditioned) {
  const held = new HeldWarnings();
  const { notes, mayPass } = RULES[kind] as { notes: typeof policyNotes; mayPass: (status: Conditioned) => boolean };
  let before = stored;
  return (after: Conditioned, nowMs: number) => {
    const due = held.notesFor({ uid: "u", before, after, mayPass: mayPass(after), nowMs }, notes);
    before = after;
    return [...due.notes.map(({ type, reason }) => `${type} ${reason}`), ...(due.recheckMs ? [due.recheckMs] : [])];
  };
}

const READY = status("Ready True Ready");
const TRUST_LAGS = status("Ready False TrustNotSynced", "TrustSynced False Propagating");
const PASSING = [
  ["ArchiveNode", "TrustNotSynced", TRUST_LAGS],
  ["ArchiveNode", "ConfigNotSynced", status("Ready False ConfigNotSynced", "ConfigSynced False Propagating")],
  ["SyncPolicy", "RunsFail", status("Ready False RunsFail")],
  ["SyncPolicy", "NotResolved", status("Ready False NotResolved", "ResolvedRefs False NoMatchingPeer")],
  [
    "SyncPolicy",
    "NotProgrammed",
    status("Ready False NotProgrammed", "Programmed False Propagating", "Reconciling True Progressing"),
  ],
] as const;

test.each(PASSING)("%s: %s and its recovery get no Event", (kind, _reason, passing) => {
  const look = started(kind, READY);
  expect([look(passing, 0), look(READY, 1_000), look(READY, PATIENCE_MS)]).toEqual([[PATIENCE_MS], [], []]);
});

test.each(PASSING)("%s: %s warns once if it lasts, and then the recovery gets an Event", (kind, reason, passing) => {
  const look = started(kind, READY);
  expect([look(passing, 0), look(passing, PATIENCE_MS - 1)]).toEqual([[PATIENCE_MS], [1]]);
  expect([look(passing, PATIENCE_MS), look(passing, PATIENCE_MS)]).toEqual([[`Warning ${reason}`], []]);
  expect(look(READY, 2 * PATIENCE_MS)).toEqual(["Normal Ready"]);
});

test("a restarted operator sends a Warning that was held, and none that was sent", () => {
  const look = started("ArchiveNode", TRUST_LAGS);
  expect(look(TRUST_LAGS, 1_000)).toEqual([PATIENCE_MS - 1_000]);
  expect(look(TRUST_LAGS, PATIENCE_MS)).toEqual(["Warning TrustNotSynced"]);
  expect(started("ArchiveNode", TRUST_LAGS)(TRUST_LAGS, PATIENCE_MS + 1)).toEqual([]);
});

test("a cause that does not pass warns at once, and so do other conditions", () => {
  const look = started("ArchiveNode", READY);
  const damaged = { conditions: [...TRUST_LAGS.conditions, ...status("FilesDamaged True Damaged").conditions] };
  expect(look(damaged, 0)).toEqual(["Warning Damaged", PATIENCE_MS]);
  const refused = status("Ready False TrustNotSynced", "TrustSynced False DocumentRefused") as ArchiveNodeStatus;
  expect(look(refused, 1_000)).toEqual(["Warning TrustNotSynced"]);
});
