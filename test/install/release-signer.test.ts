/**
 * Signs a file with the cosign that releases use.
 *
 * @module-tag full
 */
import { stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Release } from "../../build/release/release-of.ts";
import { createSigner, provideKey } from "../../build/release/signer.ts";
import { installTools } from "../../build/release/tools.ts";
import { tempDir } from "../testkit/temp-dir.ts";

test("other users can read the signature of a file, because root builds a release and they upload it", async () => {
  await installTools();
  await using folder = await tempDir("signer");
  vi.stubEnv("COSIGN_PASSWORD", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  const release = { key: join(folder.path, "cosign.key"), isLocal: true } as Release;
  await provideKey(release);
  const file = join(folder.path, "SHA256SUMS");
  await writeFile(file, "sums\n");
  await createSigner(release).signFile(file);
  expect((await stat(`${file}.sigstore.json`)).mode & 0o777).toBe(0o644);
});
