/**
 * Everyday jobs read and write about as much in an archive that is ten times as large. The bench `everyday` has the same jobs,
 * and many more.
 *
 * @module-tag system
 * @module-tag linux
 */
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { coreJobs, FIRST_JOB } from "../../bench/everyday/core-jobs.ts";
import { type Measurements, measure, missOf } from "../../bench/everyday/job.ts";
import { load } from "../../bench/everyday/load.ts";
import { copyStock, Subject } from "../../bench/everyday/subject.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const [SMALL, LARGE] = [10_000, 100_000];
const JOBS = [FIRST_JOB, ...coreJobs(50)];

let small: Measurements;
let large: Measurements;
beforeAll(async () => {
  await using folder = await tempDir("everyday");
  const stock = join(folder.path, "stock");
  const measureCopy = async (name: string) => {
    await using subject = new Subject(join(folder.path, name));
    return await measure(subject, JOBS);
  };
  await load(stock, SMALL);
  await copyStock(stock, join(folder.path, "small"));
  [small, large] = await Promise.all([measureCopy("small"), load(stock, LARGE).then(() => measureCopy("stock"))]);
}, 900_000);

test.each(JOBS)("$name", ({ name, exempt }) => {
  const [before, after] = [small.get(name)!, large.get(name)!];
  expect(exempt === undefined ? missOf(before, after) : (before.failure ?? after.failure)).toBeUndefined();
});
