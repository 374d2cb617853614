/**
 * Reduces the `Content-Type` fields of a recorded response to the one that a browser used. Pure.
 * @see https://fetch.spec.whatwg.org/#concept-header-extract-mime-type
 */
import type { RawCapture } from "../archive/services/raw-capture-service.ts";

type Fields = RawCapture["headers"];

const essenceOf = (type: string) => /^[\w.+-]+\/[\w.+-]+/.exec(type)?.[0].toLowerCase();

/** The last valid type counts. If it names no character set, an earlier field with the same type may. */
export function withOneType(headers: Fields): Fields {
  const isType = ([name]: Fields[number]) => name.toLowerCase() === "content-type";
  const types = headers.filter(isType);
  if (types.length < 2) return headers;
  const used = types.reduce((earlier, field) => {
    const essence = essenceOf(field[1]);
    const addsNothing = essence === essenceOf(earlier[1]) && !/;\s*charset=/i.test(field[1]);
    return essence === undefined || addsNothing ? earlier : field;
  });
  return headers.filter((field) => field === used || !isType(field));
}
