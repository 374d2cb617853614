/** Parses every YAML file that the node reads. Pure. */
import { type Document, isMap, isScalar, LineCounter, parseDocument, visit, YAMLParseError } from "yaml";

/** For files of other programs, which must be read as these do. */
export interface YamlDialect {
  readonly version?: "1.1";
  /** The last of two equal keys applies. */
  readonly mayRepeatKeys?: boolean;
}

/** Applies merge keys (`<<`) in every version. @throws {SyntaxError} with the line number */
export function readYaml(text: string, { version, mayRepeatKeys = false }: YamlDialect = {}): Document {
  const lineCounter = new LineCounter();
  // The parser does not end a line at a lone carriage return, so a comment would swallow the settings after it.
  const document = parseDocument(text.replace(/\r\n?/g, "\n"), {
    version: version ?? "1.2",
    merge: true,
    lineCounter,
    logLevel: "error",
    // Both take quadratic time.
    prettyErrors: false,
    uniqueKeys: false,
  });
  const error = document.errors[0] ?? (mayRepeatKeys ? undefined : firstRepeatedKey(document));
  if (error === undefined) return document;
  const { line, col } = lineCounter.linePos(error.pos[0]);
  throw new SyntaxError(`${error.message} at line ${line}, column ${col}`, { cause: error });
}

function firstRepeatedKey(document: Document): YAMLParseError | undefined {
  let error: YAMLParseError | undefined;
  visit(document, (_position, node) => {
    if (!isMap(node)) return;
    const seen = new Set<string>();
    for (const key of node.items.map((pair) => pair.key).filter(isScalar)) {
      // Each merge key is a symbol of its own.
      const name = String(key.value);
      if (seen.has(name)) {
        const [start = 0, end = start] = key.range ?? [];
        error = new YAMLParseError([start, end], "DUPLICATE_KEY", "Map keys must be unique");
        return visit.BREAK;
      }
      seen.add(name);
    }
    return undefined;
  });
  return error;
}
