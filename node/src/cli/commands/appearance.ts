/** `archive-node appearance set|show`: the name, logo, colour and links of the archive. */

import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import type { AppearanceRow } from "../../archive/settings/appearance-fields.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { LOGO_BYTES } from "../../contract/settings/appearance.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { columnsOf } from "../table.ts";

const SHOWN_CHARS = 80;

export const COMMANDS: Commands = {
  "appearance set": archiveCommand({
    description:
      "Changes the name, logo, colour or links of the archive. An empty value restores the default. Needs a running node.",
    options: {
      "--name TEXT": "The name in the header, in titles and in citations.",
      "--german-name TEXT": "The name on German pages.",
      "--introduction TEXT": "Plain text for the home page.",
      "--german-introduction TEXT": "The introduction on German pages.",
      "--languages LIST":
        "The languages of the pages, such as `cy,en`. Readers get the one that their browser prefers, or else the first.",
      "--logo FILE": "A PNG, JPEG or WebP image of at most 120 kB.",
      "--accent-color COLOR": "Such as `'#8a1538'`.",
      "--website-url URL": "The website of the institution.",
      "--contact-url URL": "A contact page, or a `mailto:` address.",
      "--imprint-url URL": "The imprint or legal notice.",
      "--privacy-url URL": "The privacy policy.",
      "--accessibility-url URL": "The accessibility statement.",
      "--terms-url URL": "The terms of use.",
      "--search-engines MODE": "What search engines may index: `None`, `Descriptions` or `All`.",
      "--render-thumbnails MODE": "Whether pages without a screenshot are rendered: `Automatic`, `Always` or `Never`.",
      "--cache-lifetime TIME": "How long caches may reuse public archived pages, such as `5m`. `0s`: not at all.",
      "--rate-limit NUMBER": "Expensive requests that anonymous readers may send a minute from one IP address.",
    },
    run: async ({ logo, ...texts }, { call, say }) => {
      const fields = given({ ...texts, logo: logo && (await logoIn(logo)) });
      if (Object.keys(fields).length === 0) throw badUsage("name what to change, such as --name TEXT");
      const changed = await call("appearance-set", { fields });
      return say(changed.length === 0 ? "nothing changed" : `changed ${changed.join(", ")}`);
    },
  }),
  "appearance show": archiveCommand({
    description:
      "Prints the name, logo, colour and links of the archive, and who manages each setting. Needs a running node.",
    run: listing("appearance-show", { ...columnsOf("field", "owner"), VALUE: shownValue }),
  }),
};

/** Reads at most one byte more than the limit, which is enough for the node to refuse the file. */
async function logoIn(file: string): Promise<string> {
  const bad = (reason: string) => badUsage(`--logo: ${reason}`);
  const bytes = await buffer(createReadStream(file, { end: LOGO_BYTES })).catch((error: unknown) =>
    Promise.reject(bad(messageOf(error))),
  );
  if (bytes.length === 0) throw bad(`${file} is empty`);
  return bytes.toString("base64");
}

function shownValue({ field, value }: AppearanceRow): string {
  if (value === "") return "-";
  if (field === "logo") return `image of ${Buffer.byteLength(value, "base64")} bytes`;
  const line = value.replace(/[\s\p{Cc}]+/gu, " ");
  return line.length > SHOWN_CHARS ? `${line.slice(0, SHOWN_CHARS)}…` : line;
}
