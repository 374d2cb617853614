/**
 * The Gateway API CRDs for the routes that the operator creates, from that project's Go module. They are
 * kept in the cache. No dependencies.
 */
import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "./cache-folder.mjs";
import { moduleFolder } from "./go-module.mjs";
import { once } from "./once.mjs";

const MODULE = "sigs.k8s.io/gateway-api@v1.6.3";
const FOLDER = join(CACHE, "gateway-kinds");
const FILES = ["httproutes", "tlsroutes"].map((plural) => `gateway.networking.k8s.io_${plural}.yaml`);

/** Paths of their manifests. */
export async function gatewayKinds() {
  const paths = FILES.map((name) => join(FOLDER, name));
  await once("gateway-kinds", MODULE, fetchKinds, { present: () => paths.every((path) => existsSync(path)) });
  return paths;
}

async function fetchKinds() {
  const folder = await moduleFolder(MODULE);
  mkdirSync(FOLDER, { recursive: true });
  for (const name of FILES) copyFileSync(join(folder, "config/crd/standard", name), join(FOLDER, name));
}
