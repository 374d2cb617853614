/**
 * A group goes through a deletion and its undo, the rebuild of its founder, the loss of a member for good, and the return
 * of an owner that was believed lost. After each stage, copies, links, takedowns, states and problems must agree with the model.
 */
import { randomFrom } from "../../testkit/seeded-random.ts";
import { lossViolations, unsettledLosses } from "./loss-claims.ts";
import { LossGroup } from "./loss-group.ts";
import { lossStages } from "./loss-steps.ts";
import { lastingDifferences, RunReport } from "./run-report.ts";
import type { Surroundings } from "./surroundings.ts";

export async function runLossScenario(seed: number, surroundings: Surroundings): Promise<void> {
  await using group = new LossGroup();
  await group.start(surroundings);
  const report = new RunReport(group.members);
  for (const stage of lossStages(randomFrom(seed), (at, name) => group.seenAt(at, name).files.size > 0)) {
    for (const step of stage) {
      report.note(JSON.stringify(step));
      await group.run(step).catch((error: unknown) => report.expectNone([String(error)]));
      await report.expectNone(await lossViolations(group));
    }
    report.note("the archives settle");
    await report.expectNone(await lastingDifferences(() => unsettledLosses(group)));
    await report.expectNone(await lossViolations(group));
  }
}
