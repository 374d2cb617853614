/** A pod that continuously requests addresses in the cluster without a login, and records which of them ever showed a text. */
import type { E2eCluster } from "./e2e-cluster.ts";
import { runInCluster } from "./reader-in-cluster.ts";

export interface Probe {
  readonly url: string;
  /** It occurs in the response only if the content is shown. */
  readonly text: string;
}

/** Runs in the pod. Each host has its own loop, so that a pod that is down delays no request to another one. */
const PROGRAM = `
const { get } = require("node:http");
const { text: textOf } = require("node:stream/consumers");
const ask = (url) => new Promise((resolve, reject) => {
  get(url, { agent: false, signal: AbortSignal.timeout(5000) }, (response) => resolve(textOf(response))).on("error", reject);
});
const shown = new Set();
Map.groupBy(JSON.parse(process.argv[1]), ({ url }) => new URL(url).host).forEach(async (probes) => {
  for (;;) {
    for (const { url, text } of probes) {
      if ((await ask(url).catch(() => "")).includes(text) && !shown.has(url)) {
        shown.add(url);
        console.log(url);
      }
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
});`;

/** @returns a function that lists the addresses that have shown their text so far, sorted */
export async function probeAnonymously(
  cluster: E2eCluster,
  place: { readonly namespace: string; readonly image: string },
  probes: readonly Probe[],
): Promise<() => Promise<readonly string[]>> {
  const log = await runInCluster(cluster, { ...place, name: "anonymous" }, [PROGRAM, JSON.stringify(probes)]);
  return async () => (await log()).filter((line) => line !== "").toSorted();
}
