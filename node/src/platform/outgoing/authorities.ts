/** The CAs against which the certificates of servers are verified. */

import { createSecureContext, getCACertificates, type SecureContext } from "node:tls";
import { readSavedFile } from "../files/saved-file.ts";
import { outgoingSettings } from "./outgoing-settings.ts";

/** Parsing the public CAs takes too long to repeat it for each connection. */
let cached: { readonly additional: string; readonly context: SecureContext } | undefined;

/**
 * Options for `tls.connect` that add the configured CAs.
 *
 * @param own - CA certificates (PEM) of one service, which replace the public ones
 * @throws {Error} the file cannot be read, or has no certificate
 */
export async function trustedAuthorities(own?: string): Promise<{ readonly secureContext?: SecureContext }> {
  const additional = await additionalAuthorities();
  if (own !== undefined) return { secureContext: createSecureContext({ ca: [own, additional ?? []].flat() }) };
  if (additional === undefined) return {};
  if (cached?.additional !== additional) {
    cached = { additional, context: createSecureContext({ ca: [...getCACertificates(), additional] }) };
  }
  return { secureContext: cached.context };
}

async function additionalAuthorities(): Promise<string | undefined> {
  const { caFile } = outgoingSettings();
  if (caFile === "") return undefined;
  const text = await readSavedFile(caFile).catch(() => "");
  if (text.includes("-----BEGIN CERTIFICATE-----")) return text;
  throw new Error(`the CA file ${caFile} cannot be read, or has no certificate in PEM format`);
}
