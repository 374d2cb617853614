/** Archives for the end-to-end tests that install the operator themselves. They share one namespace, one test file at a time. */
import { API_VERSION } from "@archivestream/crds";
import { CLUSTERS } from "../../../tools/cluster/kind.mjs";
import { nodeClient } from "../clients/node-client.ts";
import { NodeArchive, type SampleFile } from "../clients/uploads.ts";
import { waitUntil } from "../wait-until.ts";
import { type E2eCluster, kubectl, machineAddress } from "./e2e-cluster.ts";
import { applyObjects } from "./peering-in-cluster.ts";

export const NAMESPACE = "archive-e2e-delivery";
export const COLLECTION = "manuals";
export const CLUSTER_WAIT = { deadlineMs: 300_000, everyMs: 1_000 };

/** The name of the cluster if `kind.mjs` made it. Tests that load images or enter the machine need that. */
export function kindName({ kubeconfig }: E2eCluster): string | undefined {
  return Object.keys(CLUSTERS).find((name) => kubeconfig.endsWith(`/clusters/${name}/kubeconfig`));
}

const select = (archive: string) => ({ matchLabels: { archive } });

/** Runs in a pod, and polls there for some seconds, because each `kubectl exec` starts several processes. */
const UNTIL_CONTAINED = `
const contains = async ([path, text]) => (await (await fetch("http://127.0.0.1:8080" + path)).text()).includes(text);
setTimeout(() => process.exit(1), 20000);
for (const wanted of JSON.parse(process.argv[1])) {
  console.error("waiting for", ...wanted);
  while (!(await contains(wanted).catch(() => false))) await new Promise((resolve) => setTimeout(resolve, 500));
}
process.exit(0);`;

export class DeliveredArchives {
  readonly #cluster: E2eCluster;
  readonly #namespace: string;

  constructor(cluster: E2eCluster, namespace = NAMESPACE) {
    this.#namespace = namespace;
    this.#cluster = cluster;
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(this.#cluster, ["-n", this.#namespace, ...args]);
  }

  field(target: string, path: string): Promise<string> {
    return this.kubectl("get", target, "-o", `jsonpath=${path}`);
  }

  async ready(...targets: readonly string[]): Promise<void> {
    await this.kubectl("wait", ...targets, "--for=condition=Ready", "--timeout=300s");
  }

  async applyArchive(name: string, spec: object = {}): Promise<void> {
    const usual = {
      storage: { size: "1Gi" },
      collections: [{ name: COLLECTION, access: "Public" }],
      endpoint: { service: { type: "NodePort" } },
      resources: { requests: { cpu: "20m", memory: "256Mi" } },
    };
    await applyObjects(this.#cluster, this.#object("ArchiveNode", name, { ...usual, ...spec }));
  }

  async patch(name: string, spec: object): Promise<void> {
    await this.kubectl("patch", "archivenode", name, "--type=merge", "-p", JSON.stringify({ spec }));
  }

  /** Two archives that trust each other; `annex` copies from `library`. @param spec - of `library` */
  async applyPair(spec: object = {}): Promise<void> {
    await this.applyArchive("library", spec);
    await this.applyArchive("annex");
    const policy = { nodeSelector: select("annex"), peerSelector: select("library"), interval: "10s" };
    await applyObjects(
      this.#cluster,
      this.#object("FederationPeer", "library", { nodeRef: { name: "library" }, nodeSelector: select("annex") }),
      this.#object("FederationPeer", "annex", { nodeRef: { name: "annex" }, nodeSelector: select("library") }),
      this.#object("SyncPolicy", "copies", policy),
    );
  }

  async token(name: string): Promise<string> {
    return Buffer.from(await this.field(`secret/${name}-access`, "{.data.token}"), "base64").toString();
  }

  /** A client with the access token, through the Service of the primary. */
  async connect(name: string): Promise<NodeArchive> {
    const host = await machineAddress(this.#cluster);
    const port = await this.field(`service/${name}`, `{.spec.ports[?(@.name=="web")].nodePort}`);
    return new NodeArchive({ token: await this.token(name), client: nodeClient(`http://${host}:${port}`) });
  }

  /** Retries, because a Service reaches a pod a moment after that is ready. */
  async upload(name: string, { bytes }: SampleFile, collection = COLLECTION): Promise<void> {
    await using archive = await this.connect(name);
    const isStored = async () => [200, 201].includes((await archive.upload(bytes, collection)).status);
    await waitUntil(`${name} to store a file`, isStored, CLUSTER_WAIT);
  }

  /** The response of one pod, whatever the Services select. */
  get(pod: string, path: string, token?: string): Promise<string> {
    const options = JSON.stringify({ headers: token === undefined ? {} : { authorization: `Bearer ${token}` } });
    const program = `fetch(process.argv[1], ${options}).then((response) => response.text()).then(console.log)`;
    return this.kubectl("exec", pod, "--", "node", "-e", program, `http://127.0.0.1:8080${path}`);
  }

  /** Waits until the pod lists the file and serves its first page. */
  async untilHeld(pod: string, { sha256, urls, word }: SampleFile): Promise<void> {
    const wanted = JSON.stringify([
      [`/api/v1/collections/${COLLECTION}/warcs`, sha256],
      [`/${COLLECTION}/2030id_/${urls[0]}`, word],
    ]);
    const program = ["node", "--input-type=module", "-e", UNTIL_CONTAINED, wanted];
    const isHeld = () => this.kubectl("exec", pod, "--", ...program).then(() => true);
    await waitUntil(`${pod} to hold ${word}`, isHeld, CLUSTER_WAIT);
  }

  #object(kind: string, name: string, spec: object) {
    const metadata = { namespace: this.#namespace, name, labels: { archive: name } };
    return { apiVersion: API_VERSION, kind, metadata, spec };
  }
}
