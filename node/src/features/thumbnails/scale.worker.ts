/** The thread that decodes recorded screenshots, and scales them down. */
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import type { ScaleCalls } from "./calls.ts";
import { thumbnailOf } from "./scale-image.ts";

const calls: ScaleCalls = { scale: thumbnailOf };

handleCalls(() => calls, { name: "thumbnail scaling" });
