/** An archive crawls a site that scripts build, with Chromium in pods that run only meanwhile, and finds the text that only the scripts wrote. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { applyArchives } from "../../demo/kubernetes/release.mjs";
import { e2eCluster, kubectl, machineAddress, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = "archive-e2e-browser";
const cluster = e2eCluster();
const { images } = cluster;
const CRAWL_MS = 120_000;

/** Builds its page from data that it loads. */
const SITE = `require("node:http").createServer((request, response) => {
  response.setHeader("content-type", request.url === "/" ? "text/html" : "text/plain");
  if (request.url === "/") response.end('<script type="module">document.body.textContent = await (await fetch("/data")).text()</script>');
  else if (request.url === "/data") response.end("spleenwort grows on walls");
  else response.writeHead(404).end();
}).listen(8080)`;

const siteManifest = (node: string) => `
apiVersion: v1
kind: Pod
metadata: { name: site, labels: { app: site } }
spec:
  automountServiceAccountToken: false
  securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: site
      image: ${node}
      command: [node, -e, ${JSON.stringify(SITE)}]
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 }
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: site }
spec: { selector: { app: site }, ports: [{ port: 80, targetPort: 8080 }] }
`;

const archiveManifest = (seed: string) => `
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata: { name: ferns }
spec:
  storage: { size: 1Gi }
  endpoint: { service: { type: NodePort } }
  browser: { maxPods: 2, scaleDownDelay: 1s }
  crawl:
    - name: site
      seeds: ["${seed}"]
      browser: true
`;

const inNamespace = (args: readonly string[], input?: string) => kubectl(cluster, ["-n", NAMESPACE, ...args], input);
const jsonpath = (object: string, path: string) => inNamespace(["get", object, "-o", `jsonpath=${path}`]);

let folder: TempDir;
beforeAll(async () => {
  folder = await tempDir("browser-pod");
  await provideRestrictedNamespace(cluster, NAMESPACE);
});
afterAll(async () => {
  await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=120s"]);
  await folder.remove();
});

test.skipIf(images?.browser === undefined)(
  "text that a script has written is found, and the browser pod ends",
  async () => {
    // A crawl that finds no site ends.
    const site = siteManifest(`${images?.node.repository}:${images?.node.tag}`);
    await inNamespace(["apply", "-f", "-"], site);
    await inNamespace(["wait", "pod/site", "--for=condition=Ready", "--timeout=60s"]);
    const file = join(folder.path, "ferns.yaml");
    // By its address: names may lead to private addresses, and test clusters have others (RFC 2544).
    const address = await jsonpath("service/site", "{.spec.clusterIP}");
    const seed = `http://${address}/`;
    await writeFile(file, archiveManifest(seed));
    await applyArchives(cluster, { namespace: NAMESPACE, names: ["ferns"], file });
    const port = await jsonpath("service/ferns", '{.spec.ports[?(@.name=="web")].nodePort}');
    const url = `http://${await machineAddress(cluster)}:${port}/api/v1/search?q=spleenwort`;
    const isFound = async () => {
      const { hits } = (await (await fetch(url)).json()) as { readonly hits: readonly { readonly url: string }[] };
      return hits.some((hit) => hit.url === seed);
    };
    await waitUntil("the search to find the page by its text", isFound, { deadlineMs: CRAWL_MS, everyMs: 500 });
    const wait = { deadlineMs: CRAWL_MS, everyMs: 1_000 };
    const isComplete = async () => (await jsonpath("archivenode/ferns", "{.status.crawls[0].phase}")) === "Complete";
    await waitUntil("the result in the status", isComplete, wait);
    const browserPods = () =>
      inNamespace(["get", "pods", "-l", "app.kubernetes.io/name=archive-browser", "-o", "name"]);
    // The page is compared with its screenshot first, and an idle archive is polled once a minute.
    await waitUntil("no browser pod", async () => (await browserPods()).trim() === "", {
      ...wait,
      deadlineMs: 2 * CRAWL_MS,
    });
  },
);
