/** @module-tag linux */
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createVolumeMetrics } from "./metrics.ts";

/** Other programs write to the same volume meanwhile. */
const NOISE_BYTES = 1024 ** 3;

test("volume metrics match df and the configured reserve", async () => {
  const registry = new Registry();
  createVolumeMetrics(registry, tmpdir(), 42);
  const text = await registry.metrics();
  const valueIn = (series: string) =>
    Number(
      text
        .split("\n")
        .find((line) => line.startsWith(series))
        ?.split(" ")
        .at(-1),
    );
  const [, figures = ""] = execFileSync("df", ["-B1", "--output=avail,used", tmpdir()], { encoding: "utf8" }).split(
    "\n",
  );
  const [free = 0, used = 0] = figures.trim().split(/\s+/).map(Number);
  const isNear = (series: string, bytes: number) => Math.abs(valueIn(series) - bytes) < NOISE_BYTES;
  expect([free > 0, used > 0]).toEqual([true, true]);
  expect(isNear('archivestream_volume_bytes{state="free"}', free)).toBe(true);
  expect(isNear('archivestream_volume_bytes{state="used"}', used)).toBe(true);
  expect(valueIn("archivestream_volume_reserve_bytes")).toBe(42);
});
