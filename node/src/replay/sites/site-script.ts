/**
 * Lets the scripts of a page on a replay host see the name of the original one (`in-site-place.js`). Everything else in
 * their URLs is real and works, so as little as possible is changed. Parts that a script combines must agree, so the
 * host name is real too wherever it meets another part. Pure.
 */
import { rewrittenScript } from "../rewriting/script.ts";
import {
  addressUse,
  blockAround,
  comparedMember,
  isOnlyRead,
  meetsLiteral,
  type Surroundings,
  surroundingsOf,
} from "./host-uses.ts";

const MEMBERS = ["hostname", "port", "host", "origin"];
/** Most scripts need no change, and are not split into tokens. */
const MAY_CHECK_HOST = /hostname|\.(?:host|origin)\b|\}\s?=\s?(?:\w{1,10}\.)?location\b/;
const MAY_USE_TOP = /\b(?:window|self|globalThis|parent)\.top\b|(?<![\w$.-])top\s{0,3}(?:\.[a-z]|[=!]=)|=\s{0,3}top\b/;
const ACCESS = /^(?:\??\.\s*\w+|(?:\?\.)?\[["']\w+["']\])/;
const ASSIGNED = /(?<![\w$.])([\w$]+)\s*=\s*$/;
const PATTERN_CHARS = 200;
const PATTERN = /\{([^{}]*)\}\s*=\s*$/;
const PATTERN_ENTRY = /(?:^|,)\s*(\w+)(?:\s*:\s*([\w$]+))?/g;
const VARIABLE = /(?<![\w$.])[\w$]+/g;
const MINIFIED_CHARS = 2;
const PORT = /(?<![\w$])([\w$]+)\??\.port\b/g;
/**
 * Bounds the time for a script that consists of such expressions, more tightly for short ones, which the main thread
 * rewrites. Later host names are the original ones, and later variables are not followed.
 */
const maxExamined = (script: string): number => 300 + script.length / 1000;

/** Workers and worklets run the same scripts without these functions. An opening bracket could continue the line before. */
const callOf = (name: string | undefined): string | undefined => name && `Object(globalThis.${name}??(v=>v))(`;

/** @param isFramed - the page is in a frame of the archive's page, which is not its `top` */
export function rewriteSiteScript(script: string, isFramed: boolean): string {
  if (!MAY_CHECK_HOST.test(script) && !(isFramed && MAY_USE_TOP.test(script))) return script;
  const rewrite = (reads: HostReads): string =>
    rewrittenScript(script, {
      members: MEMBERS,
      callFor: (member, from, to) => {
        if (MEMBERS.includes(member)) return callOf(reads.functionForOwner(member, from, to));
        return isFramed ? callOf(member === "top" ? "archivedOwner" : "archivedTop") : undefined;
      },
      callForName: (name, from) => callOf(reads.functionForVariable(name, from)),
    });
  const realPorts = new Set<number>();
  const first = new HostReads(script, realPorts);
  const rewritten = rewrite(first);
  return first.hasPassedRealPort ? rewrite(new HostReads(script, realPorts)) : rewritten;
}

/** A variable that holds a real part of an address. */
interface RealVariable {
  readonly member: string;
  readonly block: string;
  readonly readsPort: boolean;
  /** The offset from which the name probably means another variable. */
  readonly end: number;
}

/** Chooses the function of `in-site-place.js` for each expression, in the order of the script. */
class HostReads {
  /** A port was rewritten before the host name that it is joined with, so the script needs a second pass. */
  hasPassedRealPort = false;
  readonly #script: string;
  readonly #readsHostname: boolean;
  /** Where the owners of these ports end. */
  readonly #realPorts: Set<number>;
  readonly #variables = new Map<string, RealVariable>();
  /** Counts the examined uses of each member separately, because libraries have many unrelated variables named `origin` or `host`. */
  readonly #examined = new Map<string, number>();

  constructor(script: string, realPorts: Set<number>) {
    this.#script = script;
    this.#readsHostname = script.includes("hostname");
    this.#realPorts = realPorts;
  }

  functionForOwner(member: string, from: number, to: number): string | undefined {
    const access = ACCESS.exec(surroundingsOf(this.#script, from, to).after)?.[0] ?? "";
    const use = surroundingsOf(this.#script, from, to + access.length);
    const variables = access === "" ? this.#patternBefore(from) : assignedBy(use, member);
    for (const part of ["host", "origin"]) this.#follow(variables.get(part), part, from);
    if (member === "hostname" || variables.has("hostname")) return this.#functionForHostname(use, variables, from, to);
    return this.#functionForOtherPart(member, use, to);
  }

  #functionForOtherPart(member: string, use: Surroundings, to: number): string | undefined {
    if (member === "port") {
      // A URL that is built from the host name needs the port that belongs to it.
      const isReal = this.#realPorts.has(to) && comparedMember(use) !== "port";
      return this.#readsHostname && !isReal ? "archivedOwner" : undefined;
    }
    if (member === "origin" && comparedMember(use) === "origin") return "archivedReceiver";
    if (member === "host" && comparedMember(use) === "hostname") return "archivedSite";
    // Routers compare these with real URLs. Otherwise, only a comparison with a literal means the original.
    return meetsLiteral(use) ? "archivedSite" : undefined;
  }

  functionForVariable(name: string, from: number): string | undefined {
    const variable = this.#variables.get(name);
    if (variable === undefined || from > variable.end || !this.#mayExamine(variable.member)) return undefined;
    const use = surroundingsOf(this.#script, from, from + name.length);
    if (!isOnlyRead(use)) return undefined;
    if (variable.member === "hostname")
      return addressUse(use, variable.block, variable.readsPort) === undefined ? "archivedName" : undefined;
    // These methods make a new address, which the script may compare with real ones.
    return meetsLiteral(use) && !/^\.(?:replace|concat)/.test(use.after) ? "archivedText" : undefined;
  }

  #functionForHostname(read: Surroundings, variables: Variables, from: number, to: number): string | undefined {
    if (!this.#mayExamine("hostname")) return "archivedOwner";
    const block = blockAround(this.#script, from);
    const owner = /[\w$]*$/.exec(surroundingsOf(this.#script, to, to).before)?.[0] ?? "";
    const ports = [...block.text.matchAll(PORT)]
      .filter(([, name]) => name === owner)
      .map(({ index }) => block.from + index + owner.length);
    const readsPort = ports.length > 0 || variables.has("port");
    const variable = variables.get("hostname");
    const later = [...block.text.matchAll(VARIABLE)]
      .filter(({ 0: name, index }) => name === variable && block.from + index > to)
      .map(({ 0: name, index }) => surroundingsOf(this.#script, block.from + index, block.from + index + name.length));
    if (!this.#mayExamine("hostname", later.length)) return "archivedOwner";
    const uses = new Set([read, ...later].map((use) => addressUse(use, block.text, readsPort)));
    if (!uses.has("with-port") && !uses.has("as-host")) return "archivedOwner";
    this.#follow(variable, "hostname", from, readsPort);
    if (!uses.has("with-port")) return "archivedHost";
    this.hasPassedRealPort ||= ports.some((at) => at < to && !this.#realPorts.has(at));
    for (const at of ports) this.#realPorts.add(at);
    return undefined;
  }

  #follow(name: string | undefined, member: string, at: number, readsPort = false): void {
    if (name === undefined || !this.#mayExamine(member)) return;
    const { from, text } = blockAround(this.#script, at);
    const end = name.length > MINIFIED_CHARS ? this.#script.length : from + text.length;
    this.#variables.set(name, { member, block: text, readsPort, end });
  }

  #mayExamine(member: string, uses = 1): boolean {
    const examined = (this.#examined.get(member) ?? 0) + uses;
    this.#examined.set(member, examined);
    return examined <= maxExamined(this.#script);
  }

  #patternBefore(source: number): Variables {
    const pattern = PATTERN.exec(this.#script.slice(Math.max(0, source - PATTERN_CHARS), source))?.[1] ?? "";
    return new Map([...pattern.matchAll(PATTERN_ENTRY)].map(([, member = "", name = member]) => [member, name]));
  }
}

/** Maps members to the variables that get their values. */
type Variables = ReadonlyMap<string, string>;

function assignedBy({ before, after }: Surroundings, member: string): Variables {
  const name = /^[ \t]*[,;\r\n]/.test(after) ? ASSIGNED.exec(before)?.[1] : undefined;
  return new Map(name === undefined ? [] : [[member, name]]);
}
