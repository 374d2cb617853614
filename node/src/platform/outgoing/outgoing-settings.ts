/** The proxy settings of this process: the member `outgoing` of the configuration, and else the environment. */
import { join } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import type { OutgoingConfig } from "../../contract/config/outgoing-proxy.ts";
import { outgoingVariables } from "../config/env.ts";
import { readSavedFile } from "../files/saved-file.ts";
import { parseProxyUrl } from "./proxy-address.ts";

const KEY = "archive-node/outgoing";

/** Each text is empty if the setting is absent. The URLs may contain credentials. */
export interface OutgoingSettings {
  readonly httpProxy: string;
  readonly httpsProxy: string;
  readonly noProxy: string;
  readonly proxyCredentials: string;
  readonly caFile: string;
}

/** Applies to the new connections of this thread, and to the threads that it starts from now on. */
export function useOutgoingConfig(config: OutgoingConfig | undefined): void {
  setEnvironmentData(KEY, config ?? {});
}

/** The proxies for the log, without credentials; `undefined` if there is none. */
export function proxiesInUse(): { readonly http: string; readonly https: string } | undefined {
  const { httpProxy, httpsProxy } = outgoingSettings();
  const shown = (url: string) => (url === "" ? "none" : (parseProxyUrl(url)?.origin ?? "invalid"));
  return httpProxy === "" && httpsProxy === "" ? undefined : { http: shown(httpProxy), https: shown(httpsProxy) };
}

/** @returns `username:password` from the folder with these two files @throws if they cannot be read */
export async function readProxyCredentials(folder: string): Promise<string> {
  const read = async (name: string) => (await readSavedFile(join(folder, name))).replace(/\r?\n$/, "");
  return `${await read("username")}:${await read("password")}`;
}

/** For the status of the node. */
export function proxyProblem(): string | undefined {
  const { http, https } = proxiesInUse() ?? {};
  const name = https === "invalid" ? "HTTPS_PROXY" : http === "invalid" ? "HTTP_PROXY" : undefined;
  return name && `outgoing connections fail: set ${name} to a URL such as http://HOST:PORT; SOCKS is not supported`;
}

export function outgoingSettings(): OutgoingSettings {
  const config = (getEnvironmentData(KEY) ?? {}) as OutgoingConfig;
  const variables = outgoingVariables();
  return { ...variables, ...config, noProxy: config.noProxy?.join(",") ?? variables.noProxy };
}
