/** `spec.appearance` and `spec.translations`: how the archive presents itself to readers and search engines. */
import { displayName, reference, url } from "../schema/formats.ts";
import { atomicList, enumOf, integer, mapList, object, string } from "../schema/structure.ts";

const absent = "Administrators of the archive decide.";
const paragraphs = (description: string) => string({ description, absent }, { minLength: 1, maxLength: 2000 });

const language = string(
  { description: "Such as `fr` or `pt-BR`." },
  {
    maxLength: 12,
    pattern: "^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$",
    expected: "a language such as fr or pt-BR",
  },
);

export const translations = mapList(
  {
    description: "Further languages of the pages. A change applies immediately.",
    absent: "Those that administrators add.",
  },
  "language",
  object(
    { description: "One language." },
    {
      required: { language },
      optional: {
        catalogRef: reference({
          description: "ConfigMap with the texts under the key `LANGUAGE.arb`, such as `fr.arb`.",
          absent: "No texts.",
        }),
        name: displayName({ description: "The name of the archive in this language.", absent: "`appearance.name`." }),
        introduction: string(
          { description: "The introduction in this language.", absent: "`appearance.introduction`." },
          { minLength: 1, maxLength: 2000 },
        ),
      },
    },
  ),
  { maxItems: 16 },
);

export const appearance = object(
  {
    description:
      "How the archive presents itself. A change applies immediately. A field that is set here is read-only in the browser.",
    absent: "Administrators of the archive decide, in the browser or by command.",
  },
  {
    optional: {
      name: displayName({ description: "The name in the header, in titles and in citations.", absent }),
      germanName: displayName({ description: "The name on German pages.", absent }),
      introduction: paragraphs("Plain text for the home page. An empty line starts a paragraph."),
      germanIntroduction: paragraphs("The introduction on German pages."),
      languages: atomicList(
        { description: "The languages of the pages. The first is the default.", absent },
        language,
        { minItems: 1, maxItems: 16 },
      ),
      logo: string(
        { description: "A PNG, JPEG or WebP image of at most 120 kB, in base64 without line breaks.", absent },
        { minLength: 1, maxLength: 160_000, pattern: "^[A-Za-z0-9+/]+={0,2}$" },
      ),
      accentColor: string(
        { description: "Such as `#8a1538`. Links and buttons use shades of it that have enough contrast.", absent },
        { maxLength: 7, pattern: "^#[0-9a-fA-F]{6}$", expected: "a colour such as #1f5f8b" },
      ),
      websiteURL: url({ description: "The website of the institution.", absent }),
      contactURL: string(
        { description: "A contact page, or a `mailto:` address.", absent },
        {
          maxLength: 2048,
          pattern: "^(https?://|mailto:)[^\\s]+$",
          expected: "a URL that begins with https://, http:// or mailto:",
        },
      ),
      imprintURL: url({ description: "The imprint or legal notice.", absent }),
      privacyURL: url({ description: "The privacy policy.", absent }),
      accessibilityURL: url({ description: "The accessibility statement.", absent }),
      termsURL: url({ description: "The terms of use.", absent }),
      searchEngines: enumOf(
        {
          description:
            "What search engines may index: nothing, the pages that describe collections and sites, or archived pages too.",
          absent: "Administrators of the archive decide. It is `Descriptions` until then.",
        },
        ["None", "Descriptions", "All"],
      ),
      renderThumbnails: enumOf(
        {
          description:
            "Whether browser pods render the thumbnails of pages without a screenshot. With browser pods, `Automatic` is the same as `Always`.",
          absent: "Administrators of the archive decide. It is `Automatic` until then.",
        },
        ["Automatic", "Always", "Never"],
      ),
      cacheLifetime: string(
        {
          description:
            "How long browsers and shared caches may reuse public archived pages, such as `30s`, `5m` or `1h`. Withdrawals reach them that much later. `0s` turns the caching of pages off.",
          absent: "Administrators of the archive decide. It is `1m` until then.",
        },
        {
          maxLength: 4,
          pattern: "^([0-9]{1,3}[smh]|[1-3]?[0-9]d|[0-5]w)$",
          expected: "a duration with one unit, such as 30s, 5m or 1d: at most 999 of s, m or h, 39d or 5w",
        },
      ),
      rateLimit: integer(
        {
          description:
            "Searches, comparisons and other expensive requests that anonymous readers may send a minute from one IP address.",
          absent: "Administrators of the archive decide. It is 3000 until then.",
        },
        { minimum: 1, maximum: 1_000_000 },
      ),
    },
  },
);
