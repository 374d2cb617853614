/**
 * The scenarios of `failover.sim.test.ts` in short, with real processes and a real S3 server. The archive begins in a release.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { copied, failoverStage, file, freed, start, startWithStock, until } from "./failover-stage.ts";

test.skipIf(S3_PROGRAM === undefined)(
  "an archive of the last release is upgraded, drained, killed and frozen",
  { timeout: 10 * 60_000 },
  async () => {
    await using stage = await failoverStage(await s3Bucket());
    const { zero, one } = stage;
    const [stock, first, second, late] = [file("stock"), file("first"), file("second"), file("late")];
    const program = await releasedProgram(LAST_RELEASE);
    for (const { place } of [zero, one]) place.program = program;
    await startWithStock(stage, stock, first, second);
    for (const member of [one, zero]) {
      await member.place.end();
      member.place.program = undefined;
      await start(member);
    }

    await stage.switchOver(zero, one);
    await start(zero);
    await stage.chooseSuccessor(zero);
    await stage.takeDown(one, first);
    await stage.expectAsLogged();

    const onlyInBucket = file("onlyinbucket");
    await zero.place.kill();
    await stage.upload(one, onlyInBucket);
    await freed(one, onlyInBucket);
    await one.place.kill();
    await start(zero);
    await stage.failOver(one, zero);
    await stage.remove(zero, second);
    await stage.merge(one, start);
    await stage.expectAsLogged();

    zero.proxy.fault = (line) => (line.startsWith("PUT") && line.includes(late.sha256) ? "late" : undefined);
    await stage.upload(zero, late);
    await copied(one, late);
    await until("the upload", () => zero.proxy.held.length > 0);
    const { pid } = zero.place.process;
    process.kill(pid, "SIGSTOP");
    try {
      await stage.failOver(zero, one);
      await stage.takeDown(one, late);
      await stage.upload(one, file("after"));
      await stage.expectAsLogged([one]);
      await zero.proxy.deliver();
      expect(await stage.hasObject(late)).toBe(true);
    } finally {
      process.kill(pid, "SIGCONT");
    }
    zero.proxy.release();
    await stage.merge(zero);
    await stage.expectAsLogged();
  },
);
