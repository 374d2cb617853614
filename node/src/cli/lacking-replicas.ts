/** Tells the user of a command which read replicas have not confirmed its restrictions. */
import { LACKING_REPLICAS_FIELD } from "../model/replicas/lacking-replicas.ts";
import { type Io, warn } from "./command-io.ts";

/** Adds the names to JSON output that is an object. */
export function namingLacking(io: Io, lacking: ReadonlySet<string>): Io {
  const show: Io["show"] = (data, ...rest) => {
    const hasRoom = lacking.size > 0 && typeof data === "object" && data !== null && !Array.isArray(data);
    return io.show(hasRoom ? { ...data, [LACKING_REPLICAS_FIELD]: [...lacking] } : data, ...rest);
  };
  return { ...io, show, say: (message, ...notes) => show({ message: message.trimEnd() }, message, ...notes) };
}

/** Prints one warning for all operations of a command. */
export function warnOfLacking(lacking: ReadonlySet<string>): void {
  if (lacking.size === 0) return;
  warn(
    `archive-node: warning: the change applies, but these read replicas may lack it or earlier restrictions: ${[...lacking].join(", ")}. ` +
      "Until they catch up, they may serve hidden content. If a failover comes first, repeat the command.",
  );
}
