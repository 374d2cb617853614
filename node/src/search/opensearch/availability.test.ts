import { afterEach, expect, test, vi } from "vitest";
import { Availability } from "./availability.ts";
import { OpenSearchError } from "./errors.ts";
import type { Probe } from "./probe.ts";
import type { WithdrawnFiles } from "./withdrawn-files.ts";

afterEach(() => {
  vi.useRealTimers();
});

test("searches that fail now and then are reported without a gap, and OpenSearch is tried again in between", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const availability = new Availability({} as Probe, () => "", {} as WithdrawnFiles);
  for (let failure = 0; failure < 5; failure++) {
    availability.searchFailed(new OpenSearchError("OVERLOADED", { reason: "429" }));
    expect(availability.isFailing).toBe(true);
    vi.advanceTimersByTime(150_000);
    expect([availability.isFailing, availability.fault?.reason]).toEqual([false, "Overloaded"]);
  }
  vi.advanceTimersByTime(30_000);
  expect(availability.fault).toBeUndefined();
});
