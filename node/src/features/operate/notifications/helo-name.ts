/** Chooses the name with which the node greets a mail server. Pure. */
import { domainToASCII } from "node:url";

/** Has a dot, and is not an IP address. */
const QUALIFIED = /^(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]*$/;

/**
 * Mail servers reject or penalise names that are not fully qualified, and the host name of a pod is not.
 *
 * @returns `undefined` if no such name is known
 */
export function heloNameOf(known: {
  readonly machine: string;
  readonly publicUrl: string | undefined;
  /** `ann@example.org` or `Ann <ann@example.org>`. */
  readonly from: string;
}): string | undefined {
  const { machine, publicUrl = "", from } = known;
  const senderDomain = /@([^@\s>]+)>?\s*$/.exec(from)?.[1];
  const names = [machine, URL.parse(publicUrl)?.hostname, senderDomain];
  return names.map((name) => domainToASCII(name ?? "")).find((name) => QUALIFIED.test(name));
}
