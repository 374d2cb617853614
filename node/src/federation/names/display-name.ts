/** Decides by which name a peer is shown, and which name this archive announces. Pure. */
import { isIP } from "node:net";
import { NO_ADDRESS } from "../../contract/identity/federation-url.ts";
import { cleanName, shortId } from "../../contract/identity/peer-name.ts";

export interface NameFacts {
  readonly nodeId: string;
  /** Given by an administrator of this archive, or by the peer's entry. */
  readonly local: string | undefined;
  /** As in its record. */
  readonly announced: unknown;
  readonly endpoint: string | undefined;
  /** Whether this archive trusts it by its key. Anyone can create other peers, with any name. */
  readonly isTrusted: boolean;
}

export interface NameContext {
  /** Whether this archive or another configured peer has a name with this `skeletonOf`. */
  readonly isTaken: (skeleton: string) => boolean;
  /** Readers are not shown internal addresses. */
  readonly isForReaders: boolean;
}

const SUFFIX_CHARS = 8;
/** What pages call this archive. */
const RESERVED: ReadonlySet<string> = new Set(["this archive", "dieses Archiv", "self", "all"].map(skeletonOf));
/** Could be mistaken for a node id, or for the suffix of another peer's name. */
const LIKE_AN_ID = /[\da-f]{8}|\(\S{6,10}\)/i;
const INTERNAL_HOST = /^[^.]*$|\.(?:svc|local|localhost|internal|lan|home\.arpa)$/;

/**
 * The local name, else the announced one, else the host, else a short node id. An announced name that could be mistaken
 * for that of another archive gets the start of the node id as a suffix.
 */
export function displayName(facts: NameFacts, { isTaken, isForReaders }: NameContext): string {
  const { nodeId, local, isTrusted } = facts;
  if (local !== undefined) return local;
  const name = cleanName(facts.announced) ?? hostOf(facts.endpoint, isForReaders);
  if (name === undefined) return shortId(nodeId);
  const skeleton = skeletonOf(name);
  const isDistinct = isTrusted && !LIKE_AN_ID.test(name) && !RESERVED.has(skeleton) && !isTaken(skeleton);
  return isDistinct ? name : `${name} (${nodeId.slice(0, SUFFIX_CHARS)})`;
}

/** The names that a peer occupies: other peers cannot announce them without a suffix. */
export function namesInUse({ local, announced, endpoint, isTrusted }: NameFacts): readonly string[] {
  const own = isTrusted ? (cleanName(announced) ?? hostOf(endpoint, false)) : undefined;
  return [local, own].filter((name) => name !== undefined);
}

function hostOf(endpoint: string | undefined, isForReaders: boolean): string | undefined {
  const url = URL.parse(endpoint ?? "");
  if (url === null || endpoint === NO_ADDRESS) return undefined;
  if (!isForReaders) return cleanName(url.host);
  return isPublicName(url.hostname) ? cleanName(url.hostname) : undefined;
}

function isPublicName(host: string): boolean {
  return isIP(host) === 0 && !INTERNAL_HOST.test(host.replace(/\.$/, ""));
}

/** The same for names that look alike. It covers case, accents, punctuation, and common Cyrillic and Greek homoglyphs. */
export function skeletonOf(name: string): string {
  const from = "АВЕКМНОРСТУХІЈЅӀаеорсухіјѕԁһӏԛԝΑΒΕΖΗΙΚΜΝΟΡΤΥΧαικνορυıɑɡ";
  const to = "ABEKMHOPCTYXIJSIaeopcyxijsdhlqwABEZHIKMNOPTYXaikvopuiag";
  return name
    .normalize("NFKD")
    .replace(/[^\0-\x7f]/gu, (letter) => to[from.indexOf(letter)] ?? letter)
    .toLowerCase()
    .replace(/[i1|]/g, "l")
    .replaceAll("0", "o")
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replaceAll("rn", "m");
}

export interface OwnNameSources {
  /** `name` of the configuration: the ArchiveNode, or by default the machine. */
  readonly configured: string;
  readonly machine: string;
  readonly publicUrl: string | undefined;
}

/** The name of an archive whose administrators have not chosen one. Never that of the machine, which is internal. */
export function defaultOwnName({ configured, machine, publicUrl }: OwnNameSources): string | undefined {
  return configured === machine ? hostOf(publicUrl, true) : cleanName(configured);
}
