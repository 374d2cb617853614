/** For tests of code that pauses between attempts. */
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { beforeAll, vi } from "vitest";

/** `setTimeout` of `node:timers/promises` takes no time while the calling file runs, also in modules that are already loaded. */
export function skipPauses(): void {
  beforeAll(() => {
    const pause = vi
      .spyOn(timers, "setTimeout")
      .mockImplementation((_ms, value, options) => timers.setImmediate(value, { signal: options?.signal }));
    syncBuiltinESMExports();
    return () => {
      pause.mockRestore();
      syncBuiltinESMExports();
    };
  });
}
