/** Finds the token with which the plugin calls an archive. */
import { readFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { decodeLeniently } from "@archivestream/node/contract";
import { type Cluster, isOutOfReach, type KubeObject, UserError } from "./cluster.ts";

export interface Token {
  readonly token: string;
  /** It is the archive's own, not a personal one. */
  readonly isFromSecret: boolean;
}

/** In the order of the command line, and then from the access Secret. @throws {UserError} */
export async function tokenFor(cluster: Cluster, archive: KubeObject): Promise<Token> {
  // biome-ignore lint/style/noProcessEnv: these are the only variables of the plugin
  const { ARCHIVE_SERVER: server, ARCHIVE_TOKEN, ARCHIVE_TOKEN_FILE } = process.env;
  const { publicURL = "" } = (archive.spec?.["endpoint"] ?? {}) as { readonly publicURL?: string };
  // With ARCHIVE_SERVER, the variables hold the token of that server, which no other archive may get.
  const [variable, named] = !server || isSameUrl(server, publicURL) ? [ARCHIVE_TOKEN, ARCHIVE_TOKEN_FILE] : [];
  if (cluster.tokenFile === undefined && variable) return { token: variable.trim(), isFromSecret: false };
  const file = cluster.tokenFile ?? named;
  if (file) return { token: (await contentOf(file)).trim(), isFromSecret: false };
  return secretToken(cluster, archive, `: ${server ? "" : "set ARCHIVE_TOKEN, or "}give --token-file FILE`);
}

/** @param advice - for a user who may not read the Secret @throws {UserError} */
export async function secretToken(cluster: Cluster, { metadata }: KubeObject, advice = ""): Promise<Token> {
  const secret = `${metadata.name}-access`;
  const { data } = await cluster.get("secret", secret).catch((error: unknown) => {
    if (!isOutOfReach(error)) throw error;
    throw new UserError(`you may not read the Secret ${secret}${advice}`, { code: "forbidden" });
  });
  return {
    token: Buffer.from(data?.["token"] ?? "", "base64")
      .toString()
      .trim(),
    isFromSecret: true,
  };
}

function isSameUrl(...urls: readonly [string, string]): boolean {
  const [one, other] = urls.map((url) => (URL.canParse(url) ? new URL(url).href.replace(/\/+$/, "") : undefined));
  return one !== undefined && one === other;
}

function contentOf(file: string): Promise<string> {
  // The name is not quoted, because it may be the token itself.
  return (file === "-" ? text(process.stdin) : readFile(file).then(decodeLeniently)).catch(() => {
    throw new UserError("the token file cannot be read", { code: "BAD_USAGE", exitCode: 2 });
  });
}
