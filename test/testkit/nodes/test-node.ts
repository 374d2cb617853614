/** A node under test, in this process or in its own: on free ports of 127.0.0.1, with a new data folder by default. */
import { readFile } from "node:fs/promises";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";

export interface TestNodeOptions {
  /** Kept when given; otherwise a temporary folder that `stop` and `kill` remove. */
  readonly dataDir?: string;
  /** Of the federation listener; otherwise 127.0.0.1. */
  readonly host?: string;
  /** Of the federation listener; otherwise a free one. */
  readonly port?: number;
  /** Additional arguments, such as `["--config", file]`. */
  readonly args?: readonly string[];
  /** Also open the plain-HTTP listeners. */
  readonly web?: boolean;
  readonly replay?: boolean;
  readonly metrics?: boolean;
}

export interface TestNode extends AsyncDisposable {
  /** `https://localhost:<port>`: trust `caPem`. */
  readonly url: string;
  readonly caPem: string;
  readonly caFile: string;
  readonly token: string;
  readonly nodeId: string;
  readonly dataDir: string;
  /** `http://127.0.0.1:<port>`, or `http://localhost:<port>` for the default listener. */
  readonly webUrl: string | undefined;
  /** Single-use login link. */
  readonly loginLink: string | undefined;
  /** Only if requested. */
  readonly replayUrl: string | undefined;
  readonly metricsUrl: string | undefined;
  /** Everything written to standard error so far. */
  readonly log: () => string;
  /** Stops it as SIGTERM does, and resolves with the exit code. */
  readonly stop: () => Promise<number | null>;
}

/** Chooses the folder, the ports and the arguments. `describe` reads what the node prints when it is ready. */
export async function prepareNode(options: TestNodeOptions) {
  const temporary = options.dataDir === undefined ? await tempDir("node") : undefined;
  const dataDir = options.dataDir ?? temporary?.path ?? "";
  const port = options.port ?? (await freePort());
  const listen = `${options.host ?? "127.0.0.1"}:${port}`;
  const extra = await plainListeners(options);
  const args = ["serve", "--data", dataDir, "--listen", listen, ...extra.args, ...(options.args ?? [])];
  const describe = async (announcement: string) => {
    // Paths may contain spaces.
    const field = (name: string) =>
      new RegExp(`^archive-node ready.*? ${name}=(.+?)(?: \\w+=|$)`, "m").exec(announcement)?.[1] ?? "";
    return {
      url: field("url"),
      caFile: field("cacert"),
      caPem: await readFile(field("cacert"), "utf8"),
      token: (await readFile(field("token"), "utf8")).trim(),
      nodeId: field("node"),
      dataDir,
      loginLink: /http\S+\/login\?code=\S+/.exec(announcement)?.[0],
      ...extra.urls,
      webUrl: extra.urls.webUrl ?? (field("web") || undefined),
    };
  };
  return { args, temporary, describe };
}

async function plainListeners(options: TestNodeOptions) {
  const one = async (wanted: boolean | undefined) => (wanted === true ? `127.0.0.1:${await freePort()}` : undefined);
  const web = await one(options.web);
  const replay = await one(options.replay);
  const metrics = await one(options.metrics);
  const args = Object.entries({ web, replay, metrics }).flatMap(([name, at]) =>
    at === undefined ? [] : [`--${name}`, at],
  );
  const url = (at: string | undefined) => (at === undefined ? undefined : `http://${at}`);
  return { args, urls: { webUrl: url(web), replayUrl: url(replay), metricsUrl: url(metrics) } };
}
