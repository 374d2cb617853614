/** Reads the options of a release, and its commit metadata from git. */
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { output } from "../../tools/scripts/command.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { ROOT } from "../build-once.mjs";

export interface Release {
  /** Grows with each commit. */
  readonly version: string;
  readonly commit: string;
  /** Commit time in seconds since 1970. All files get this timestamp, so that builds are reproducible. */
  readonly epoch: number;
  /** Host and path, such as `registry.example.org/archives`. */
  readonly registry: string;
  /** The registry is on this machine and speaks plain HTTP. */
  readonly isLocal: boolean;
  /** Whether the image of browser pods is built and pushed. */
  readonly hasBrowser: boolean;
  /** Output folder for the release files. */
  readonly folder: string;
  /** Private key for the signatures; absent: the identity of the GitHub workflow signs. */
  readonly key: string | undefined;
}

const USAGE = `npm run release -- --registry HOST/PATH [--key FILE] [--out FOLDER] [--skip-browser]

  --registry  where images, chart and files go, such as ghcr.io/my-archive; log in to it first:
              podman login HOST --authfile ~/.docker/config.json
  --key       private key that signs them, FILE.key; made if it is not there. COSIGN_PASSWORD holds its password.
              In a GitHub workflow with the permission id-token, the workflow signs without a key.
  --out       folder for the manifests and npm packages; default: release. It must be empty, or hold an earlier release.
  --skip-browser
              leave out the image of browser pods, which is by far the largest`;

const REGISTRY = /^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._-]+)+$/;
const RELEASE_FILE =
  /^((install|kustomize-schema)\.yaml|kubectl-archive|SHA256SUMS(\.sigstore\.json)?|(archive-operator|archivestream-[a-z]+)-[\d.]+\.tgz)$/;
const LOCAL = /^(localhost|127\.0\.0\.1)(:|\/)/;

/** @throws {PlainError} the options or the checkout are invalid */
export async function releaseOf(args: readonly string[]): Promise<Release> {
  const text = { type: "string" } as const;
  const { values } = parseOptions(() =>
    parseArgs({
      args: [...args],
      options: { registry: text, key: text, out: text, "skip-browser": { type: "boolean" } },
      allowPositionals: false,
    }),
  );
  const { registry, key, out = "release" } = values;
  if (registry === undefined) throw new PlainError(USAGE);
  if (!REGISTRY.test(registry)) {
    throw new PlainError(
      `--registry ${registry}: expected a host and a path in lower case, such as ghcr.io/my-archive`,
    );
  }
  if (key === undefined && process.env["ACTIONS_ID_TOKEN_REQUEST_URL"] === undefined) {
    throw new PlainError(`Nothing can sign the release: --key is missing.\n\n${USAGE}`);
  }
  if (key?.endsWith(".key") === false) throw new PlainError(`--key ${key}: the name must end in .key`);
  const folder = resolve(out);
  checkReplaceable(folder);
  if (key !== undefined && resolve(key).startsWith(`${folder}/`)) {
    throw new PlainError(`--key ${key}: keep the key outside ${folder}, which is emptied and published`);
  }
  const git = (...command: readonly string[]) => output("git", [...command], { cwd: ROOT });
  if ((await git("status", "--porcelain")) !== "") {
    throw new PlainError(
      "There are changes that are not committed. A release is made of a commit: commit or stash them.",
    );
  }
  if ((await git("rev-parse", "--is-shallow-repository")) === "true") {
    throw new PlainError(
      'The version counts commits, and this clone has only the last ones: run "git fetch --unshallow".',
    );
  }
  const manifest = JSON.parse(await git("show", "HEAD:package.json")) as { readonly version: string };
  const [major, minor] = manifest.version.split(".");
  return {
    version: `${major}.${minor}.${await git("rev-list", "--count", "HEAD")}`,
    commit: await git("rev-parse", "HEAD"),
    epoch: Number(await git("show", "--no-patch", "--format=%ct", "HEAD")),
    registry,
    isLocal: LOCAL.test(registry),
    hasBrowser: values["skip-browser"] !== true,
    folder,
    key: key === undefined ? undefined : resolve(key),
  };
}

/** The folder is emptied before the build. */
function checkReplaceable(folder: string): void {
  const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const other = entries.find((entry) => !entry.isFile() || !RELEASE_FILE.test(entry.name));
  if (other !== undefined) {
    throw new PlainError(
      `${folder} holds ${other.name}, which is not part of a release: choose an empty folder with --out`,
    );
  }
}

function parseOptions<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new PlainError(`${(error as Error).message}\n\n${USAGE}`);
  }
}
