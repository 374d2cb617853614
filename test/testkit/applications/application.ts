/** What the web applications that tests crawl have in common. Each runs on loopback, with its data in a folder of its own. */
import type { ServerProcess } from "../api-server/server-process.ts";

export interface Place {
  /** An empty folder. */
  readonly folder: string;
  /** Where visitors reach the application. */
  readonly origin: string;
  /** Where it listens. */
  readonly port: number;
  /** Starts a server, which stops with the application. */
  readonly serve: (name: string, command: readonly string[]) => Promise<ServerProcess>;
}

/** Addresses are paths with their queries. */
export interface Contents {
  /** From the application's own database or index, never from its links. */
  readonly pages: readonly string[];
  /** Feeds that its start page names. */
  readonly feeds: readonly string[];
}

/** Installs an application, fills it, and starts its server. */
export type Application = (place: Place) => Promise<Contents>;
