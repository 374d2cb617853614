/** Loads undici for the first outgoing connection, so that a node without peers and crawls never pays for it. */
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

export function undici(): typeof import("undici") {
  return require("undici") as typeof import("undici");
}
