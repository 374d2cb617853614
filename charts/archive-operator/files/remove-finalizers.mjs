// Removes the operator's finalizer from its ArchiveNodes. Runs in the Job of templates/uninstall.yaml, after the operator is gone.
import { readFileSync } from "node:fs";

const FINALIZER = "archivestream.io/announce-departure";
const ATTEMPTS = 5;
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, WATCH_NAMESPACES, CLASS_NAME } = process.env;
const api = `https://${host.includes(":") ? `[${host}]` : host}:${port}/apis/archivestream.io/v1alpha1`;
const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
const headers = { authorization: `Bearer ${token}`, "content-type": "application/merge-patch+json" };

/** Returns undefined if the object or its CRD is gone, or the object has changed. */
async function request(method, path, body) {
  const response = await fetch(`${api}${path}`, { method, headers, body: JSON.stringify(body) });
  if (response.status === 404 || response.status === 409) return undefined;
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
  return await response.json();
}

async function withFinalizer(scope) {
  const found = [];
  let next = "";
  do {
    const page = await request("GET", `${scope}/archivenodes?limit=200&continue=${encodeURIComponent(next)}`);
    for (const { metadata, spec } of page?.items ?? []) {
      if ((spec.className ?? "") === CLASS_NAME && metadata.finalizers?.includes(FINALIZER)) found.push(metadata);
    }
    next = page?.metadata.continue;
  } while (next);
  return found;
}

async function removeIn(scope) {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    const found = await withFinalizer(scope);
    if (found.length === 0) return;
    for (const { namespace, name, resourceVersion, finalizers } of found) {
      const metadata = { resourceVersion, finalizers: finalizers.filter((one) => one !== FINALIZER) };
      if (await request("PATCH", `/namespaces/${namespace}/archivenodes/${name}`, { metadata })) {
        process.stdout.write(`removed the finalizer of ${namespace}/${name}\n`);
      }
    }
  }
  process.stdout.write("another operator still serves some archives, and has restored their finalizers\n");
}

const scopes = WATCH_NAMESPACES ? WATCH_NAMESPACES.split(",").map((name) => `/namespaces/${name}`) : [""];
for (const scope of scopes) await removeIn(scope);
