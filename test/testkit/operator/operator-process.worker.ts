/**
 * The operator as a separate process whose pods listen on another port, configured by environment as in a cluster. A
 * parent with an IPC channel can skip time with `{ skipMs }`, and is notified of every reconciled ArchiveNode.
 */

import { checkConfig } from "../../../operator/src/config/config.ts";
import { readEnvironment } from "../../../operator/src/config/env.ts";
import { createLogger } from "../../../operator/src/observability/logging.ts";
import { compactHeapWhenIdle } from "../../../operator/src/start/heap-compaction.ts";
import { createOperator } from "../../../operator/src/start/operator.ts";
import { createSkippingClock } from "../clocks/skipping-clock.ts";
import { reconcileLogger } from "./operator-idle.ts";

const config = checkConfig(readEnvironment());
const stop = new AbortController();
process.once("SIGTERM", () => stop.abort());
const clock = createSkippingClock();
process.on("message", ({ skipMs }: { readonly skipMs: number }) => clock.skip(skipMs));
const log = createLogger(config.logLevel, config.podName);
const operator = createOperator(
  config,
  process.send === undefined ? log : reconcileLogger(log, (name) => process.send?.(name)),
  {
    adminPort: Number(process.env["ADMIN_PORT"]),
    ...(process.env["SERVICE_ACCOUNT_FOLDER"] && { serviceAccountFolder: process.env["SERVICE_ACCOUNT_FOLDER"] }),
    ...(process.send === undefined ? {} : { clock }),
  },
);
compactHeapWhenIdle();
await operator.run(stop.signal);
process.exit(0);
