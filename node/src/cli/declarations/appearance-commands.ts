/** Declares the commands for the archive's name, logo, colour and links. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const APPEARANCE_COMMANDS = {
  "appearance set": {
    description:
      "Changes the name, logo, colour or links of the archive. An empty value restores the default. Needs a running node.",
    options: {
      ...DATA,
      "--name TEXT": "The name in the header, in titles and in citations.",
      "--german-name TEXT": "The name on German pages.",
      "--introduction TEXT": "Plain text for the home page.",
      "--german-introduction TEXT": "The introduction on German pages.",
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
    },
  },
  "appearance show": {
    description: "Prints the name, logo, colour and links of the archive, and their owners. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
} as const satisfies Declarations;
