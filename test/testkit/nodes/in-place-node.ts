/** A node with sources whose files stay in place, driven through its API and its command line. */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { SourceConfig } from "../../../node/src/contract/settings/sources.ts";
import type { SourceView } from "../../../node/src/model/files/source-view.ts";
import { runCommandInProcess } from "../clients/node-command.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";
import { type ArchiveNodeOptions, startArchiveNode } from "./archive-node-process.ts";
import { configuredNode } from "./node-config.ts";

export type InPlaceNode = Awaited<ReturnType<typeof inPlaceNode>>;

export async function inPlaceNode(
  settings: Pick<NodeConfig, "allowInBrowser" | "sources">,
  options: Pick<ArchiveNodeOptions, "launcher" | "program" | "env"> = {},
) {
  const data = await tempDir("in-place-data");
  const configured = await configuredNode({ dataDir: data.path });
  const { configFile } = configured;
  await writeFile(configFile, JSON.stringify({ ...JSON.parse(await readFile(configFile, "utf8")), ...settings }));
  const start = async () => {
    const process = await startArchiveNode({ dataDir: data.path, args: ["--config", configFile], ...options });
    return { process, archive: new NodeArchive(process) };
  };
  let running = await start();
  const kill = async () => {
    await running.archive[Symbol.asyncDispose]();
    await running.process.kill();
  };
  const status = async (name: string) => (await running.archive.get(`/api/v1/sources/${name}`)).json as SourceView;
  const checked = (name: string) =>
    waitUntil(
      `a check of ${name}`,
      async () => {
        const source = await status(name);
        return source.state !== "checking" && source;
      },
      { deadlineMs: 60_000 },
    );
  const send = async (method: "PUT" | "POST", path: string, body?: object) => {
    const { status: code, text } = await running.archive.send(method, `/api/v1/sources/${path}`, body);
    if (code >= 300) throw new Error(`${method} ${path}: ${text}`);
  };
  return {
    get archive() {
      return running.archive;
    },
    get pid() {
      return running.process.pid;
    },
    configFile,
    dataDir: data.path,
    status,
    checked,
    log: () => running.process.log(),
    message: async () => (await configured.status()).message,
    add: async (name: string, from: SourceConfig["from"]) => {
      await send("PUT", name, { collection: "default", inPlace: true, from });
      return checked(name);
    },
    check: async (name: string) => {
      await send("POST", `${name}/check`);
      return checked(name);
    },
    replay: (url: string) => running.archive.get(`/default/2020id_/${url}`),
    command: (...args: readonly string[]) => runCommandInProcess(...args, "--data", data.path),
    /** The archive files in the data folder. */
    ownFiles: async () =>
      (await readdir(join(data.path, "blobs"), { recursive: true })).filter((name) => /[0-9a-f]{64}/.test(name)),
    /** Kills the node, and starts it again. */
    restart: async (meanwhile?: () => Promise<unknown>) => {
      await kill();
      await meanwhile?.();
      running = await start();
    },
    [Symbol.asyncDispose]: async () => {
      await kill();
      await configured[Symbol.asyncDispose]();
      await data.remove();
    },
  };
}
