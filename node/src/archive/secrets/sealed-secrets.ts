/** Reads and merges lists of encrypted secrets. Pure. */

import { lazyValidator } from "../../platform/lazy-validator.ts";
import { type SealedSecret, SealedSecretSchema } from "./sealed-secret.ts";

export type { SealedSecret };

const isSecret = lazyValidator(SealedSecretSchema);

export const secretKey = ({ kind, id }: Pick<SealedSecret, "kind" | "id">): string => `${kind} ${id}`;

/** What is damaged counts as missing, which the features that need it report. */
export function parseSecrets(text: string): readonly SealedSecret[] {
  return itemsIn(text)?.filter((item) => isSecret(item)) ?? [];
}

export function areSecretsIntact(text: string): boolean {
  return itemsIn(text)?.every((item) => isSecret(item)) === true;
}

/** Reads the file that earlier releases had for each kind: pairs of an id and either a text or a login. */
export function parseFormerSecrets(kind: string, text: string): readonly SealedSecret[] {
  return (itemsIn(text) ?? []).flatMap((pair) => {
    if (!Array.isArray(pair)) return [];
    const [id, value] = pair as [unknown, string | Partial<SealedSecret> | null];
    const members: Partial<SealedSecret> = typeof value === "string" ? { sealed: value } : { ...value };
    const secret = { ...members, kind, id, changedMs: members.savedMs ?? 0 };
    return isSecret(secret) ? [secret] : [];
  });
}

/** The latest version of each offered secret, if it is later than the one that is held. */
export function laterSecrets(held: readonly SealedSecret[], offered: readonly SealedSecret[]): readonly SealedSecret[] {
  const times = new Map(held.map((secret) => [secretKey(secret), secret.changedMs]));
  const later = new Map<string, SealedSecret>();
  for (const secret of offered) {
    const key = secretKey(secret);
    if (secret.changedMs <= (times.get(key) ?? -1)) continue;
    times.set(key, secret.changedMs);
    later.set(key, secret);
  }
  return [...later.values()];
}

function itemsIn(text: string): readonly unknown[] | undefined {
  try {
    const items: unknown = JSON.parse(text);
    return Array.isArray(items) ? items : undefined;
  } catch {
    return undefined;
  }
}
