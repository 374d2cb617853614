/** The thread that reads long lists of seeds and divides them into blocks. */

import { threadMain } from "../../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../../platform/threads/worker-calls.ts";
import { type SeedCalls, SeedChanges, type SeedJob } from "./seed-changes.ts";

export const main = await threadMain((options: SeedJob) => {
  const calls: SeedCalls = new SeedChanges(options);

  handleCalls(() => calls, { name: "campaign seeds" });
});
