/** @module-tag system */
import { Tokenizer } from "htmlparser2";
import { expect, test } from "vitest";
import { visitMarkup } from "./html-tokenizer.ts";

/** Tags, and the texts between them as one each. */
type Found = (string | Record<string, string>)[];

/** The relevant attributes. Our tokenizer may report others too. */
const COUNTS = /^(?:alt|content|hidden|lang|name|open|style)$/;

function addText(found: Found, text: string): void {
  const last = found.at(-1);
  if (typeof last === "string" && last.startsWith("#")) found[found.length - 1] = last + text;
  else found.push(`#${text}`);
}

function ours(html: string): Found {
  const found: Found = [];
  visitMarkup(html, {
    isDone: () => false,
    open: (name, attributes) => {
      found.push(`<${name}`, Object.fromEntries(Object.entries(attributes).filter(([key]) => COUNTS.test(key))));
      return true;
    },
    close: (name) => void found.push(`</${name}`),
    text: (text) => addText(found, text),
  });
  return found;
}

/** The same from the tokenizer of htmlparser2, which examines each character. */
function theirs(html: string): Found {
  const found: Found = [];
  let tag: { readonly name: string; readonly attributes: Record<string, string> } | undefined;
  let name = "";
  let value = "";
  const endTag = () => {
    if (tag !== undefined) found.push(`<${tag.name}`, tag.attributes);
  };
  const tokenizer = new Tokenizer(
    { decodeEntities: false, recognizeCDATA: true },
    {
      onopentagname: (from, to) => {
        tag = { name: html.slice(from, to).toLowerCase(), attributes: {} };
      },
      onattribname: (from, to) => {
        [name, value] = [html.slice(from, to).toLowerCase(), ""];
      },
      onattribdata: (from, to) => {
        value += html.slice(from, to);
      },
      onattribend: () => {
        if (tag !== undefined && COUNTS.test(name)) tag.attributes[name] ??= value;
      },
      onopentagend: endTag,
      onselfclosingtag: endTag,
      // It reports `</>`, which the standard ignores.
      onclosetag: (from, to) => void (to > from && found.push(`</${html.slice(from, to).toLowerCase()}`)),
      ontext: (from, to) => addText(found, html.slice(from, to)),
      onattribentity: () => {},
      ontextentity: () => {},
      oncdata: () => {},
      oncomment: () => {},
      ondeclaration: () => {},
      onprocessinginstruction: () => {},
      onend: () => {},
    },
  );
  tokenizer.write(html);
  tokenizer.end();
  return found;
}

const PIECES = [
  ..."< </ <p <P> </p> </P > <br/> <img <meta <a > /> > > = \" ' / ! ? - a b".split(" "),
  " ",
  "\n",
  "word ",
  " alt=x",
  ' alt="a > b"',
  " alt = 'c'",
  " ALT",
  " name=n/ ",
  ' class="x>y"',
  " hidden",
  " style=''",
  " open",
  "<!--",
  "-->",
  "--!>",
  "<!-->",
  "<!doctype html>",
  "<![CDATA[",
  "]]>",
  "<?xml ?>",
  "<!x>",
  "</ x>",
  "</>",
  "<title>",
  "</title>",
  "<script>",
  "</script",
  "</SCRIPT >",
  "<style>",
  "</style>",
  "<textarea>",
  "</textarea>",
  "<xmp>",
  "</xmp>",
];

/** Closes whatever is open, because the other tokenizer handles an unterminated page differently. */
const END = "\"'>-->]]></title></script></style></textarea></xmp>";

/** Repeatable pseudo-random numbers from 0 to below `below` (Lehmer generator). */
function numbers(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
}

test("finds the same tags and texts as htmlparser2 in any markup", () => {
  for (let seed = 1; seed <= 5_000; seed += 1) {
    const next = numbers(seed);
    const pieces = Array.from({ length: 1 + next(24) }, () => PIECES[next(PIECES.length)] ?? "");
    const html = `${pieces.join("")}${END}`;
    expect(ours(html), html).toEqual(theirs(html));
  }
});
