/** The program of a browser pod: starts Chromium for the node that `ARCHIVE_NODE_ID` names. */
import { startBrowserServer } from "./collect/browser/browser-server.ts";
import { BROWSER_PORT } from "./contract/config/ports.ts";
import { servedNode } from "./platform/config/env.ts";
import { createLogger } from "./platform/observability/logging.ts";

const logger = createLogger("info", "browser");
const nodeId = servedNode();
if (nodeId === undefined) {
  logger.error("ARCHIVE_NODE_ID is missing: set it to the id of the node that uses the browser");
  process.exitCode = 1;
} else {
  const server = await startBrowserServer({ nodeId, port: BROWSER_PORT, logger });
  logger.info({ port: server.port, served: nodeId }, "ready for the node");
  process.once("SIGTERM", () => void server.stop());
}
