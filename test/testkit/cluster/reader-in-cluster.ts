/**
 * A pod that continuously reads from an address in the cluster, each time over a new connection, and records failures.
 * It detects Service disruptions while pods are replaced.
 */
import { type E2eCluster, kubectl } from "./e2e-cluster.ts";

export interface ReadsSoFar {
  readonly answered: number;
  /** The first few failures. */
  readonly failures: readonly string[];
}

export interface ClusterReader {
  soFar(): Promise<ReadsSoFar>;
}

const PAUSE_MS = 100;
/** More than the 12 seconds that a read replica waits for an unresponsive primary before it serves the request itself. */
const DEADLINE_MS = 20_000;
const MAX_FAILURES = 20;

/** Runs in the pod; prints a line for every few responses and one for each failure. */
const PROGRAM = `
const { get } = require("node:http");
const ask = (url) => new Promise((resolve, reject) => {
  const request = get(url, { agent: false, timeout: ${DEADLINE_MS} }, (answer) => {
    answer.on("error", reject).on("end", () => (answer.statusCode === 200 ? resolve() : reject(new Error("status " + answer.statusCode)))).resume();
  });
  request.on("timeout", () => request.destroy(new Error("no answer in time"))).on("error", reject);
});
(async () => {
  for (let answered = 0; ; ) {
    try {
      await ask(process.argv[1]);
      answered += 1;
      if (answered % 10 === 0) console.log("answered " + answered);
    } catch (error) {
      console.log("failed " + new Date().toISOString() + " " + error.message);
    }
    await new Promise((resolve) => setTimeout(resolve, ${PAUSE_MS}));
  }
})();`;

interface ReaderOptions {
  readonly namespace: string;
  /** Of the node: it has the runtime. */
  readonly image: string;
  readonly url: string;
  /** Of the pod. */
  readonly name?: string;
}

/** @param program - the script for `node -e`, and its arguments. @returns a function that reads the lines of its log */
export async function runInCluster(
  cluster: E2eCluster,
  { namespace, image, name }: Required<Omit<ReaderOptions, "url">>,
  program: readonly string[],
): Promise<() => Promise<readonly string[]>> {
  const container = {
    name,
    image,
    imagePullPolicy: "IfNotPresent",
    command: ["node", "-e", ...program],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const securityContext = { runAsNonRoot: true, runAsUser: 65_532, seccompProfile: { type: "RuntimeDefault" } };
  const spec = { securityContext, terminationGracePeriodSeconds: 0, containers: [container] };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { namespace, name }, spec };
  await kubectl(cluster, ["apply", "-f", "-"], JSON.stringify(pod));
  await kubectl(cluster, ["-n", namespace, "wait", `pod/${name}`, "--for=condition=Ready", "--timeout=60s"]);
  return async () => (await kubectl(cluster, ["-n", namespace, "logs", name])).split("\n");
}

export async function readInCluster(
  cluster: E2eCluster,
  { url, name = "reader", ...place }: ReaderOptions,
): Promise<ClusterReader> {
  const log = await runInCluster(cluster, { ...place, name }, [PROGRAM, url]);
  return {
    soFar: async () => {
      const lines = await log();
      const last = lines.findLast((line) => line.startsWith("answered "));
      const failures = lines.filter((line) => line.startsWith("failed ")).slice(0, MAX_FAILURES);
      return { answered: Number(last?.split(" ")[1] ?? 0), failures };
    },
  };
}
