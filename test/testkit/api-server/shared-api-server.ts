/**
 * The API server that all integration tests of a run share. Tests stay in their own namespaces and change nothing that
 * others see. Those that break or reconfigure a server start their own.
 */
import { inject } from "vitest";
import type { ApiServer } from "./api-server-handle.ts";
import { useCluster } from "./given-cluster.ts";
import type { NewUser, SharedServer } from "./shared-api-server.setup.ts";

export interface SharedServerOptions {
  /**
   * The caller changes only fresh namespaces, which it removes, so the cluster of `ARCHIVE_TEST_KUBECONFIG` can be used
   * instead. Default false.
   */
  readonly mayBeGiven?: boolean;
}

export async function sharedApiServer(options: SharedServerOptions = {}): Promise<ApiServer> {
  const theirs = process.env["ARCHIVE_TEST_KUBECONFIG"] ?? "";
  if (options.mayBeGiven === true && theirs !== "") return useCluster(theirs);
  const server = (await ask()) as SharedServer;
  const notOurs = () => {
    throw new Error("other tests use this API server: start another one to break it");
  };
  return {
    ...server,
    userKubeconfig: async (name, groups) => (await ask({ name, groups })) as string,
    pause: notOurs,
    resume: notOurs,
    kill: notOurs,
    startAgain: notOurs,
    stop: async () => {},
  };
}

async function ask(user?: NewUser): Promise<SharedServer | string> {
  const request = user === undefined ? {} : { method: "POST", body: JSON.stringify(user) };
  const answer = await fetch(inject("sharedApiServerUrl"), request);
  if (!answer.ok) throw new Error(await answer.text());
  return (await answer.json()) as SharedServer | string;
}
