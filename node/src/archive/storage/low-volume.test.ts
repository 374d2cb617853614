import { statfsSync } from "node:fs";
import { expect, test } from "vitest";
import { embeddedConfig } from "../../platform/config/config.ts";
import { lowBelowBytes, lowVolume } from "./low-volume.ts";

test("the size of the volume is reported when little is free beside the reserve", () => {
  const config = embeddedConfig(import.meta.dirname);
  const { bavail, bfree, blocks, bsize } = statfsSync(config.dataDir);
  const leaving = (share: number) => {
    const reserveBytes = (bavail - share * (blocks - bfree + bavail)) * bsize;
    return lowVolume({ ...config, limits: { ...config.limits, reserveBytes } });
  };
  expect(leaving(0.1)).toEqual({ lowVolumeBytes: blocks * bsize });
  expect(leaving(0.2)).toEqual({});
});

test("a full cache does not count as a low volume, unless it leaves no room for uploads", () => {
  const gibBytes = 1024 ** 3;
  const reserveBytes = 256 * 1024 ** 2;
  for (const sizeBytes of [2, 4, 50].map((gib) => gib * gibBytes)) {
    expect(lowBelowBytes(sizeBytes, reserveBytes, true)).toBe(0.15 * sizeBytes);
  }
  expect(lowBelowBytes(gibBytes, reserveBytes, true)).toBeGreaterThan(reserveBytes);
});
