/** The thread that decodes recorded screenshots, and scales them down. */

import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { ScaleCalls } from "./calls.ts";
import { thumbnailOf } from "./scale-image.ts";

const calls: ScaleCalls = { scale: thumbnailOf };

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "thumbnail scaling" });
});
