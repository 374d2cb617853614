/** Signs images, charts and files, and generates SBOMs for images. */
import { chmodSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { logged, output } from "../../tools/scripts/command.mjs";
import type { Architecture } from "./base-image.ts";
import type { Release } from "./release-of.ts";
import { tool } from "./tools.ts";

const READABLE_BY_ALL = 0o644;

export interface Signer {
  /** @param name - name in the registry, with its digest */
  readonly sign: (name: string) => Promise<void>;
  /** Attaches a signed SBOM to the image for each of these architectures. @param name - image name with its tag */
  readonly attachContents: (name: string, architectures: readonly Architecture[]) => Promise<void>;
  /** Writes the signature of a file beside it. */
  readonly signFile: (path: string) => Promise<void>;
}

/** Generates the key pair for `--key` if it does not exist yet. */
export async function provideKey({ key }: Release): Promise<void> {
  if (key === undefined || existsSync(key)) return;
  const prefix = key.replace(/\.key$/, "");
  await output(tool("cosign"), ["generate-key-pair", "--output-key-prefix", prefix]);
  process.stdout.write(`made ${prefix}.key, which signs releases: keep it; and ${prefix}.pub, which checks them\n`);
}

export function createSigner({ key, isLocal }: Release): Signer {
  // Signing with a key needs no external service; a workflow identity is verified by Sigstore's public services.
  const identity = key === undefined ? [] : ["--key", key, "--tlog-upload=false", "--use-signing-config=false"];
  const registry = isLocal ? ["--allow-http-registry"] : [];
  const cosign = (command: string, ...args: readonly string[]) =>
    logged("release-sign", tool("cosign"), [command, "--yes", ...identity, ...args]);
  return {
    sign: (name) => cosign("sign", ...registry, name),
    attachContents: async (name, architectures) => {
      const folder = join(CACHE, "release", "contents");
      mkdirSync(folder, { recursive: true });
      const plain = isLocal ? ["--plain-http"] : [];
      const env = isLocal ? { SYFT_REGISTRY_INSECURE_USE_HTTP: "true" } : {};
      for (const architecture of architectures) {
        const platform = `linux/${architecture}`;
        const digest = await output(tool("oras"), ["resolve", ...plain, "--platform", platform, name]);
        const image = `${name.replace(/:[^:/]+$/, "")}@${digest}`;
        // The images include lists of their bundled packages, which the scanner also reads.
        const scan = ["scan", `registry:${image}`, "--select-catalogers", "+sbom-cataloger", "-o", "spdx-json", "-q"];
        const file = join(folder, `${architecture}.spdx.json`);
        writeFileSync(file, await output(tool("syft"), scan, { env }));
        await cosign("attest", ...registry, "--type", "spdxjson", "--predicate", file, image);
      }
    },
    signFile: async (path) => {
      const signature = `${path}.sigstore.json`;
      await cosign("sign-blob", "--bundle", signature, path);
      // cosign lets only its owner read it. That is root, and another user uploads the files.
      chmodSync(signature, READABLE_BY_ALL);
    },
  };
}
