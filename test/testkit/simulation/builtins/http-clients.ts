/** Gives each thread its own pools of connections for `fetch`, undici and `node:http`. */
import http from "node:http";
import https from "node:https";
import { createRequire } from "node:module";
import { perThread } from "../../../../node/src/platform/threads/this-thread.ts";
import { separateUndiciTimers } from "./internals.ts";
import { replaceValues } from "./replace.ts";

/** Those of Node's global agents. */
const AGENT = { keepAlive: true, scheduling: "lifo", timeout: 5_000 } as const;

export function simulateHttpClients(): void {
  // Only now, because it keeps references to the functions that are replaced.
  const undici = createRequire(import.meta.url)("undici") as typeof import("undici");
  separateUndiciTimers();
  // The timers of the copy of undici inside Node are out of reach.
  undici.install();
  const agent = perThread(() => new undici.Agent());
  const dispatcher = new undici.Dispatcher();
  dispatcher.dispatch = (options, handler) => agent().dispatch(options, handler);
  undici.setGlobalDispatcher(dispatcher);
  replaceValues(https, { globalAgent: perThread(() => new https.Agent(AGENT)) });
  const httpAgent = perThread(() => new http.Agent(AGENT));
  http.globalAgent = new Proxy(http.globalAgent, {
    get: (_real, name): unknown => {
      const member: unknown = Reflect.get(httpAgent(), name);
      return typeof member === "function" && name !== "constructor" ? member.bind(httpAgent()) : member;
    },
  });
}
