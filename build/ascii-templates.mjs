/**
 * Escapes the characters other than ASCII in `html` templates. The bundler keeps those of tagged templates, since a tag may read
 * the raw text. A single one can double the memory that Node needs for the file.
 */
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

export function escapeHtmlTemplates() {
  return {
    name: "ascii-templates",
    transform: {
      filter: { id: /\.ts$/, code: { include: "html`", exclude: "String.raw" } },
      handler: (source) => ({ code: source.replaceAll(/[\u0080-\uffff]/g, escaped), map: null }),
    },
  };
}
