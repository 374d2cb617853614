/** Starts a node and pywb, each with one collection for each capture. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { output } from "../../../tools/scripts/command.mjs";
import { PYTHON_PINS, pythonEnv } from "../../interop/python-env.ts";
import { startPywb } from "../../interop/pywb-server.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { type IndexEntry, parseIndex } from "./sample.ts";

export type Replay = "pywb" | "site-hosts" | "rewriting";

export interface Archives extends AsyncDisposable {
  readonly origins: Readonly<Record<Replay, string>>;
  /** Uploads the files of a collection to the node. @returns its refusals */
  readonly upload: (collection: string) => Promise<readonly string[]>;
  /** From pywb, so that a record which the node overlooks is requested too. */
  readonly index: (collection: string) => Promise<readonly IndexEntry[]>;
}

/** Without the optional package, pywb cannot rewrite pages that were sent with Brotli. */
const PINS = [...PYTHON_PINS.pywb, "brotlicffi==1.2.1.0"];

/** Runs many commands of `wb-manager` in one process, since its start takes longer than their work. */
const MANAGER = `
import json, sys
from pywb.manager.manager import main
for args in json.load(sys.stdin): main(args)
`;

/** @param files - by collection */
export async function startArchives(files: ReadonlyMap<string, readonly string[]>): Promise<Archives> {
  await using open = new AsyncDisposableStack();
  const pywb = open.use(await startPywb({}, {}, PINS));
  const commands = [...files].flatMap(([name, paths]) => [
    ["init", name],
    ["add", "--unpack-wacz", name, ...paths],
    // The index in a package may have sort keys that pywb does not find.
    ...(paths.some(isWacz) ? [["reindex", name]] : []),
  ]);
  const { python } = await pythonEnv(PINS);
  await output(python, ["-c", MANAGER], { cwd: pywb.folder, input: JSON.stringify(commands) });

  const { path: dataDir } = open.use(await tempDir("captures"));
  const collections: NodeConfig["collections"] = [...files.keys()].map((name) => ({
    name,
    access: "Public",
    embargoSeconds: 0,
    exclude: [],
  }));
  const { configFile } = open.use(await configuredNode({ dataDir, collections }));
  const port = await freePort();
  const rewriting = `http://www.archive.localhost:${port}`;
  const args = ["--config", configFile, "--web", `127.0.0.1:${port}`, "--public-url", rewriting];
  const archive = open.use(new NodeArchive(open.use(await startArchiveNode({ dataDir, args }))));
  const started = open.move();
  return {
    origins: { pywb: pywb.url, "site-hosts": `http://127.0.0.1:${port}`, rewriting },
    upload: async (collection) => {
      const refusals: string[] = [];
      for (const path of files.get(collection) ?? []) {
        const { status, text } = await archive[isWacz(path) ? "uploadWacz" : "upload"](
          await readFile(path),
          collection,
        );
        if (status >= 300) refusals.push(`${status} ${text.trim()}`);
      }
      return refusals;
    },
    index: async (collection) =>
      parseIndex(await readFile(join(pywb.folder, "collections", collection, "indexes/index.cdxj"), "utf8")),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

function isWacz(path: string): boolean {
  return path.endsWith(".wacz");
}
