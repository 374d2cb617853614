/** A kubeconfig that points to a proxy, which authenticates to the API server as the administrator. */
import { readFile, writeFile } from "node:fs/promises";
import type { ApiServer } from "./api-server.ts";

/** @returns its path */
export async function proxiedKubeconfig(server: ApiServer, proxyUrl: string): Promise<string> {
  const path = await server.userKubeconfig(`proxied-${crypto.randomUUID().slice(0, 8)}`, []);
  const config = JSON.parse(await readFile(path, "utf8")) as { clusters: object[] };
  // The client library accepts plain HTTP only if certificate verification is off.
  const cluster = { server: proxyUrl, "insecure-skip-tls-verify": true };
  await writeFile(path, JSON.stringify({ ...config, clusters: [{ name: "test", cluster }] }));
  return path;
}
