/**
 * Keeps the secrets of all members equal. The primary notes each change in the journal, and a read replica exchanges its
 * secrets with the primary before it stores that line. So a replica that has caught up has the secrets, too.
 */
import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { MEMBER_PATHS, type MemberCredentials } from "../../model/replicas/member-api.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import type { EditService } from "../edits/edits.ts";
import type { Primary } from "../replica/primary.ts";
import { laterSecrets, parseSecrets, secretKey } from "./sealed-secrets.ts";
import type { SecretStore } from "./secret-store.ts";

const KIND = "secrets-version";
const KEY = "current";
const EXCHANGE_MS = 30_000;

export interface ExchangeParts {
  readonly secrets: Pick<SecretStore, "all" | "merge">;
  readonly connection: Pick<MemberConnection, "request">;
  readonly credentials: MemberCredentials;
  readonly logger: Pick<Logger, "warn">;
}

/** Adds a line to the journal if the secrets have changed since the last one. @throws {StorageError} */
export async function announceSecrets(secrets: SecretStore, edits: Pick<EditService, "get" | "write">): Promise<void> {
  const versions = (await secrets.all()).map((secret) => `${secretKey(secret)} ${secret.changedMs}`);
  if (versions.length === 0) return;
  const value = hash("sha256", versions.toSorted().join("\n"), "base64url");
  if ((await edits.get(KIND, KEY))?.value !== value) await edits.write({ kind: KIND, key: KEY, value, author: "" });
}

/**
 * Makes reading another member's journal exchange the secrets with it: at first, and whenever they have changed. A failed
 * exchange is repeated with the next read. It does not hold back the journal, which may restrict access.
 */
export function withSecrets<P extends Primary>(member: P, parts: ExchangeParts): P {
  let isDue = true;
  const page: Primary["page"] = async (after, waits, signal) => {
    const found = await member.page(after, waits, signal).catch((error: unknown) => {
      // It may return with another release, or without its volume.
      isDue = true;
      throw error;
    });
    if (found === undefined) return undefined;
    isDue ||= Buffer.from(found.lines).includes(`"kind":"${KIND}"`);
    try {
      if (isDue) await exchange(parts, anySignal([signal, AbortSignal.timeout(EXCHANGE_MS)]));
      isDue = false;
    } catch (error) {
      if (!signal.aborted)
        parts.logger.warn({ err: error }, "could not exchange secrets with another member; will retry");
    }
    return found;
  };
  return { ...member, page };
}

async function exchange({ secrets, connection, credentials }: ExchangeParts, signal: AbortSignal): Promise<void> {
  const path = MEMBER_PATHS.secrets;
  const response = await connection.request({ method: "GET", path, headers: await credentials() }, signal);
  const theirs = parseSecrets(await text(response.body));
  checkStatus(response.status, 200);
  await secrets.merge(theirs);
  for (const secret of laterSecrets(theirs, await secrets.all())) {
    const headers = { ...(await credentials()), "content-type": "application/json" };
    const body = Readable.from([Buffer.from(JSON.stringify(secret))], { objectMode: false });
    const sent = await connection.request({ method: "POST", path, headers, body }, signal);
    await sent.body.dump();
    checkStatus(sent.status, 204);
  }
}

function checkStatus(status: number, expected: number): void {
  if (status !== expected) throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for the secrets` });
}
