/**
 * One API server with our CRDs for all integration tests of a run. It starts on first use, and belongs to Vitest's main
 * process, because workers exit before the run ends.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { TestProject } from "vitest/node";
import type { ApiServer } from "./api-server-handle.ts";

declare module "vitest" {
  export interface ProvidedContext {
    /** The address at which tests request the shared API server. */
    readonly sharedApiServerUrl: string;
  }
}

/** Connection details of the server. */
export type SharedServer = Pick<ApiServer, "url" | "kubeconfigPath" | "caPem" | "admin" | "auditLogPath">;

/** A user to create by client certificate. */
export interface NewUser {
  readonly name: string;
  readonly groups: readonly string[];
}

/** Called by Vitest before the first test. What it returns is called after the last one. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  let starting: Promise<ApiServer> | undefined;
  const answer = async (request: IncomingMessage): Promise<SharedServer | string> => {
    starting ??= start();
    const server = await starting;
    if (request.method === "POST") {
      const { name, groups } = (await json(request)) as NewUser;
      return server.userKubeconfig(name, groups);
    }
    const { url, kubeconfigPath, caPem, admin, auditLogPath } = server;
    return { url, kubeconfigPath, caPem, admin, auditLogPath };
  };
  const lender = createServer((request, response) => {
    answer(request).then(
      (body) => response.end(JSON.stringify(body)),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  lender.listen(0, "127.0.0.1");
  await once(lender, "listening");
  project.provide("sharedApiServerUrl", `http://127.0.0.1:${(lender.address() as AddressInfo).port}`);
  return async () => {
    lender.closeAllConnections();
    lender.close();
    await (await starting?.catch(() => undefined))?.stop(); // the failure was already reported to the requester
  };
}

async function start(): Promise<ApiServer> {
  // Not needed by runs whose tests start no server.
  const { startApiServer } = await import("./api-server.ts");
  const { apiUser } = await import("./api-user.ts");
  const { applyKinds } = await import("./kinds-in-cluster.ts");
  const server = await startApiServer({
    controllerManager: true,
    auditLog: true,
    signal: AbortSignal.timeout(150_000),
  });
  await using admin = await apiUser(server.kubeconfigPath);
  await applyKinds(admin);
  return server;
}
