/** Pushes an OCI layout to the registry, and signs it. */
import { output } from "../../tools/scripts/command.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import type { Release } from "./release-of.ts";
import type { Signer } from "./signer.ts";
import { tool } from "./tools.ts";

/** Folder and tag, as `oras` writes them: `FOLDER:TAG`. */
export type Layout = string;

/**
 * Some registries deny access to a repository that does not exist yet; if access is really denied, the push fails too. After any
 * other error the name may exist.
 */
const ABSENT = /: not found$|status code 40[13]\b|: (unauthorized|denied):/im;

/**
 * @param name - name in the registry, with the version as tag
 * @throws {PlainError} the name already exists with different contents
 */
export async function publish({ isLocal }: Release, layout: Layout, name: string, signer: Signer): Promise<void> {
  const plain = isLocal ? ["--plain-http"] : [];
  const digest = await output(tool("oras"), ["resolve", "--oci-layout", layout]);
  const held = await output(tool("oras"), ["resolve", ...plain, name]).catch((error: Error) => {
    if (!ABSENT.test(error.message)) throw error;
    return undefined;
  });
  if (held !== undefined && held !== digest) {
    throw new PlainError(`${name} exists with other contents. A release is never replaced: commit, and release that.`);
  }
  if (held === undefined) {
    const target = isLocal ? ["--to-plain-http"] : [];
    await output(tool("oras"), ["cp", "--no-tty", "--from-oci-layout", ...target, layout, name]);
  }
  // Sign even if it already existed, to complete an interrupted release.
  await signer.sign(`${name.replace(/:[^:/]+$/, "")}@${digest}`);
}
