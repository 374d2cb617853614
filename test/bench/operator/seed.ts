/**
 * Fills the bench's cluster with copies of one archive by writing them to its etcd while the API server is stopped, as a
 * restore from a backup would. Through the API, 5,000 archives would take a quarter of an hour.
 */
import { randomUUID } from "node:crypto";
import { GROUP } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { resourceOf } from "../../../operator/src/cluster/resource-types.ts";
import { type Bench, SERVICE_NETWORK } from "./cluster.ts";
import { copyOf, readOriginal, type StoredObject } from "./copies.ts";

type Service = KubeObject & { readonly spec?: { readonly clusterIP?: string } };

/** What the simulated pods read. */
const MOUNTED_KINDS = new Set(["Pod", "Secret", "ConfigMap"]);

/**
 * The controller manager stays stopped: it has nothing to do at rest.
 *
 * @returns the pods of all `count` archives, and what they mount
 */
export async function seedCopies(bench: Bench, count: number): Promise<readonly StoredObject[]> {
  const { server, signal } = bench;
  const original = await readOriginal(bench);
  await server.kill("kube-controller-manager");
  await server.kill("kube-apiserver");
  const addresses = freeAddresses(original.objects.map((object: Service) => object.spec?.clusterIP));
  const mounted = original.objects.filter(({ kind }) => MOUNTED_KINDS.has(kind));
  let storing = Promise.resolve();
  for (let index = 1; index < count; index++) {
    const objects = await copyOf(original, index);
    mounted.push(...objects.filter(({ kind }) => MOUNTED_KINDS.has(kind)));
    await storing;
    storing = store(
      bench,
      objects.flatMap((object) => withAddress(object, addresses)),
    );
  }
  await storing;
  await server.startAgain("kube-apiserver", signal);
  return mounted;
}

function* freeAddresses(taken: readonly (string | undefined)[]): Generator<string, never> {
  for (let number = 256; ; number++) {
    const address = `${SERVICE_NETWORK}.${number >> 8}.${number & 0xff}`;
    if (!taken.includes(address)) yield address;
  }
}

/** A Service gets its own address, and the object in which the API server records the allocation. */
function withAddress(object: Service, addresses: Generator<string, never>): readonly KubeObject[] {
  if (object.kind !== "Service" || object.spec?.clusterIP === "None") return [object];
  const address = addresses.next().value;
  const { name, namespace, creationTimestamp = "" } = object.metadata;
  const labels = {
    "ipaddress.kubernetes.io/ip-family": "IPv4",
    "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
  };
  const allocation = {
    apiVersion: "networking.k8s.io/v1",
    kind: "IPAddress",
    metadata: { name: address, uid: randomUUID(), creationTimestamp, labels },
    spec: { parentRef: { group: "", resource: "services", namespace, name } },
  };
  const service = { ...object, spec: { ...object.spec, clusterIP: address, clusterIPs: [address] } };
  return [service, allocation];
}

/** The API server reads JSON from etcd for every kind. */
async function store({ server, signal }: Bench, objects: readonly KubeObject[]): Promise<void> {
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  const success = objects.map((object) => {
    const { resourceVersion: _fromEtcd, ...metadata } = object.metadata;
    return { requestPut: { key: base64(etcdKey(object)), value: base64(JSON.stringify({ ...object, metadata })) } };
  });
  const response = await fetch(`${server.etcdUrl}/v3/kv/txn`, {
    method: "POST",
    body: JSON.stringify({ success }),
    signal,
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`etcd refused the objects: ${response.status} ${text}`);
}

function etcdKey({ kind, metadata: { namespace, name } }: KubeObject): string {
  if (kind === "IPAddress") return `/registry/ipaddresses/${name}`;
  const { group, plural } = resourceOf(kind);
  const folder = kind === "Service" ? "services/specs" : plural;
  return `/registry/${group === GROUP ? `${group}/` : ""}${folder}/${namespace}/${name}`;
}
