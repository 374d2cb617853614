/** The thread that reads long lists of seeds and divides them into blocks. */
import { workerData } from "node:worker_threads";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { type SeedCalls, SeedChanges, type SeedJob } from "./seed-changes.ts";

const calls: SeedCalls = new SeedChanges(workerData as SeedJob);

handleCalls(() => calls, { name: "campaign seeds" });
