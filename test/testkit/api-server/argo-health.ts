/** Runs the documented Argo CD health check in the Lua interpreter of Redis, which has the same language version. */
import { readFile } from "node:fs/promises";
import { parse } from "yaml";
import { startRedis } from "../servers/redis-server.ts";

const GUIDE = new URL("../../../docs/operate/gitops.md", import.meta.url);

interface Settings {
  readonly data: { readonly "resource.customizations": string };
}

async function healthCheck(): Promise<string> {
  const text = await readFile(GUIDE, "utf8");
  const block = text.split("```").find((part) => part.includes("resource.customizations")) ?? "";
  const { data } = parse(block.replace(/^yaml/, "")) as Settings;
  const customizations = parse(data["resource.customizations"]) as Readonly<Record<string, { "health.lua": string }>>;
  return customizations["archivestream.io/*"]?.["health.lua"] ?? "";
}

export interface ArgoHealth extends AsyncDisposable {
  health(object: object): Promise<unknown>;
}

export async function startArgoHealth(): Promise<ArgoHealth> {
  const script = `local function health(obj)\n${await healthCheck()}\nend\nreturn health(cjson.decode(ARGV[1])).status`;
  const redis = await startRedis();
  return {
    health: (object) => redis.admin("EVAL", script, "0", JSON.stringify(object)),
    [Symbol.asyncDispose]: () => redis[Symbol.asyncDispose](),
  };
}
