/** For tests of code that pauses between attempts. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { beforeAll, vi } from "vitest";
import { background } from "../../../node/src/platform/scheduling/background.ts";

/** The pauses of background work take no time while the calling file runs. */
export function skipPauses(): void {
  beforeAll(() => {
    const pause = vi.spyOn(background, "pause");
    pause.mockImplementation((_ms, options) => nextTurn(undefined, { signal: options?.signal }));
    return () => pause.mockRestore();
  });
}
