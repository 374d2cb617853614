/**
 * Archives go through a seeded random sequence of changes and faults. Every claim of their API must agree with an
 * independent model and with their disks: what is held is readable and correct, what is restricted is served nowhere, what
 * is missing is reported, what is deleted returns only on request, copies follow a moved file, the copy maps count
 * only copies that exist, the members of a campaign agree on its results, and a group keeps its copies.
 */

import { tmpdir } from "node:os";
import { randomFrom } from "../../testkit/seeded-random.ts";
import { noteFinishedSites, refetchedSites, unsettledCampaign } from "./campaign-claims.ts";
import { withCampaignSteps } from "./campaign-steps.ts";
import { withClockSteps } from "./clock-steps.ts";
import { Consortium, type Size } from "./consortium.ts";
import { falseOwnCopies, unsettledMaps } from "./copy-maps.ts";
import { beginErasure, unsettledErasure } from "./erasure-step.ts";
import { groupLeaks, unsettledGroup, wrongGroupDisks } from "./group-claims.ts";
import { withGroupSteps } from "./group-steps.ts";
import { type Holdings, holdingsOf, unservedFiles, unsettledHoldings, wrongHoldings } from "./holdings.ts";
import { withLifeSteps } from "./later-life.ts";
import { keptName, OWNER, withMirrorSteps } from "./mirror-steps.ts";
import { moveLeaks, unsettledMoves, unsettledMovesAfterConsent } from "./move-claims.ts";
import { MOVER } from "./move-model.ts";
import { withMoveSteps } from "./move-steps.ts";
import { leaks, unsettledResults } from "./readers.ts";
import { unsettledAfterConsent, unsettledRules } from "./rule-claims.ts";
import { withRuleSteps } from "./rule-steps.ts";
import { lastingDifferences, RunReport } from "./run-report.ts";
import { unsettledStates } from "./state-claims.ts";
import { COLLECTIONS, randomRounds } from "./steps.ts";
import type { Surroundings } from "./surroundings.ts";
import { undoLeaks, unsettledDeletions, unsettledRecovery } from "./undo-claims.ts";
import { isUndoStep, withUndoSteps } from "./undo-steps.ts";

export const SHORT: Size = { archives: 4, rounds: 1, policySeconds: 2, leaseSeconds: 10 };
/** One search returns at most 100 pages, which limits the number of rounds. Short intervals would only add idle polls. */
export const LONG: Size = { archives: 5, rounds: 12, policySeconds: 6, leaseSeconds: 30 };

/** A failed audit is repeated only within an hour, unless an administrator chooses "Verify now" once the holder is back. */
const VERIFY_AGAIN_MS = 75_000;
const CHECKED_AT_ONCE: ReadonlySet<string> = new Set([
  "withdraw-file",
  "withdraw-page",
  "set-access",
  "promote",
  "restore",
]);

/** A copy that was listed once must stay listed, and the rules of its collection apply to it. */
function noteListed({ model }: Consortium, at: number, holdings: Holdings): void {
  for (const name of COLLECTIONS) for (const file of holdings[name].keys()) model.of(at)[name].mustHold.add(file);
}

/** What must be true of an archive at any time. */
async function violationsAt(consortium: Consortium, at: number): Promise<readonly string[]> {
  const holdings = await holdingsOf(consortium, at);
  const wrong = await wrongHoldings(consortium, at, holdings);
  noteListed(consortium, at, holdings);
  return [
    ...wrong,
    ...(await leaks(consortium, at, "own")),
    ...(await undoLeaks(consortium, at)),
    ...(await moveLeaks(consortium, at)),
  ];
}

async function violationsAfter(
  consortium: Consortium,
  step: Parameters<Consortium["run"]>[0],
): Promise<readonly string[]> {
  if (isUndoStep(step)) return undoLeaks(consortium, OWNER);
  if (step.kind === "move-out") return moveLeaks(consortium, MOVER);
  if (step.kind === "kept-verify") return falseOwnCopies(consortium, step.at);
  return CHECKED_AT_ONCE.has(step.kind) && "at" in step ? violationsAt(consortium, step.at) : [];
}

async function violations(consortium: Consortium): Promise<readonly string[]> {
  const running = [...consortium.members.keys()].filter((at) => consortium.member(at).isRunning);
  const ofArchives = await Promise.all(running.map((at) => violationsAt(consortium, at)));
  const ofGroup = [...(await wrongGroupDisks(consortium)), ...(await groupLeaks(consortium))];
  return [...ofArchives.flat(), ...refetchedSites(consortium), ...ofGroup];
}

/** What must become true. Holdings come first, because they cost less to check. */
async function unsettled(consortium: Consortium): Promise<readonly string[]> {
  const each = async <T>(check: (at: number) => Promise<T>) => Promise.all([...consortium.members.keys()].map(check));
  const all = await each((at) => holdingsOf(consortium, at));
  for (const [at, holdings] of all.entries()) noteListed(consortium, at, holdings);
  const ofHoldings = (await each((at) => unsettledHoldings(consortium, at, all))).flat();
  if (ofHoldings.length > 0) return ofHoldings;
  const ofMaps = await unsettledMaps(consortium);
  if (ofMaps.length > 0) return ofMaps;
  const ofCampaign = await unsettledCampaign(consortium);
  if (ofCampaign.length > 0) return ofCampaign;
  const ofReaders = await each(async (at) => [
    ...(await unservedFiles(consortium, at, all)),
    ...(await leaks(consortium, at, "all")),
    ...(await unsettledResults(consortium, at, all)),
  ]);
  return ofReaders.flat();
}

const verifyAll = ({ members }: Consortium) => Promise.all(members.map((member, at) => member.verify(keptName(at))));

function differencesAfterSettling(consortium: Consortium, check: typeof unsettled): Promise<readonly string[]> {
  let verifyAtMs = Date.now() + VERIFY_AGAIN_MS;
  return lastingDifferences(async (previous) => {
    if (Date.now() > verifyAtMs && previous.some((one) => one.startsWith("the map of"))) {
      verifyAtMs = Number.POSITIVE_INFINITY;
      await verifyAll(consortium);
    }
    return check(consortium);
  });
}

/** @returns the lines that the archives have logged, without the name of the temporary folder */
export async function runScenario(seed: number, size: Size, surroundings: Surroundings): Promise<readonly string[]> {
  const { archives, rounds } = size;
  await using consortium = new Consortium(size, surroundings);
  await consortium.start();
  const report = new RunReport(consortium.group.members);
  const random = randomFrom(seed);
  const withMirrors = withMirrorSteps(randomRounds(random, archives, rounds), random, archives);
  const withCampaign = withCampaignSteps(withMirrors, random, archives);
  const withLife = withLifeSteps(withRuleSteps(withCampaign, random, archives), random, archives);
  // With numbers of their own, the steps of the group can change without changing the others of a seed.
  const withGroup = withGroupSteps(withUndoSteps(withLife, random, archives), randomFrom(~seed), archives);
  for (const round of withClockSteps(withMoveSteps(withGroup, random), random)) {
    for (const step of round) {
      report.note(JSON.stringify(step));
      await consortium.run(step).catch((error: unknown) => report.expectNone([String(error)]));
      await report.expectNone([...(await violationsAfter(consortium, step)), ...(await wrongGroupDisks(consortium))]);
    }
    await report.expectNone(await violations(consortium));
    report.note("all archives run and are connected");
    await consortium.reconnect();
    // These reads also show an archive the changed bytes in its files.
    await report.expectNone(await violations(consortium));
    await verifyAll(consortium);
    for (const check of [
      unsettledRules,
      unsettledDeletions,
      unsettledMoves,
      unsettledMovesAfterConsent,
      unsettledAfterConsent,
      unsettledRecovery,
      unsettledGroup,
      unsettled,
      unsettledStates,
    ])
      await report.expectNone(await differencesAfterSettling(consortium, check));
    await report.expectNone(await violations(consortium));
    await noteFinishedSites(consortium);
  }
  report.note("the owner erases a page");
  await beginErasure(consortium, random).catch((error: unknown) => report.expectNone([String(error)]));
  await report.expectNone(await differencesAfterSettling(consortium, unsettledErasure));
  return consortium.group.members.flatMap(({ log }) => log.replaceAll(tmpdir(), "").split("\n"));
}
