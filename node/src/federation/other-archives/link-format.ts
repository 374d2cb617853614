/** Parses links as TimeMaps and the header `Link` write them (RFC 6690), in linear time. Pure. */

export interface Link {
  readonly target: string;
  readonly relations: readonly string[];
  /** By lower-case name. */
  readonly parameters: ReadonlyMap<string, string>;
}

/** It ends at the first text that is not a link. */
export function* linksIn(text: string): Generator<Link, void> {
  const start = /[\s,]*<([^>]*)>/y;
  const parameter = /\s*;\s*([\w*-]+)(?:\s*=\s*(?:"([^"]*)"|([^\s;,"]*)))?/y;
  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    const parameters = new Map<string, string>();
    parameter.lastIndex = start.lastIndex;
    for (let next = parameter.exec(text); next !== null; next = parameter.exec(text)) {
      const [, name = "", quoted, bare = ""] = next;
      parameters.set(name.toLowerCase(), quoted ?? bare);
      start.lastIndex = parameter.lastIndex;
    }
    yield { target: found[1] ?? "", relations: (parameters.get("rel") ?? "").toLowerCase().split(/\s+/), parameters };
  }
}
