/** The thread that reads long lists of seeds and divides them into blocks. */
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { SeedCalls } from "./seed-builder.ts";
import { applySeedJob } from "./seed-changes.ts";

const calls: SeedCalls = { apply: applySeedJob };

handleCalls(() => calls, { name: "campaign seeds" });
