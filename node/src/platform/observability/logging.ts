/** JSON lines on standard error; messages are constant, data is in keys. */
import { type DestinationStream, type Logger as PinoLogger, pino } from "pino";

export type Logger = PinoLogger;

export function createLogger(
  level: "debug" | "info" | "warn" | "error",
  name: string,
  destination: DestinationStream = pino.destination({ fd: 2, sync: true }),
): Logger {
  return pino(
    {
      level,
      base: { node: name },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    destination,
  );
}

/** Adds `peerName` to each line whose `peer` or `nodeId` is that of a known peer. */
export function withPeerNames(logger: Logger, nameOf: (nodeId: string) => string | undefined): Logger {
  const log = (fields: { readonly peer?: unknown; readonly nodeId?: unknown }) => {
    const nodeId = fields.peer ?? fields.nodeId;
    const peerName = typeof nodeId === "string" ? nameOf(nodeId) : undefined;
    return peerName === undefined ? fields : { ...fields, peerName };
  };
  return logger.child({}, { formatters: { log } });
}
