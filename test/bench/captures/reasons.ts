/** The deliberate differences from pywb. Any other fails the comparison. */

interface Reason {
  /** Matches the lines that the comparison prints. */
  readonly difference: RegExp;
  readonly why: string;
}

export const REASONS: readonly Reason[] = [
  {
    difference: /^(?:bnf|frogs|stringjs|iana|iana-2025) \d+ \S+: body ends \d+ bytes later$/,
    why: "pywb cuts a body at its Content-Length, even if that is 0 or the compressed size. The node sends all that was recorded.",
  },
  {
    difference: /^books \d+ \S+: body ends 2 bytes earlier$/,
    why: "The record's length includes a line end of the WARC format. The node does not count it as content.",
  },
  {
    difference: /^(?:netarkivet-2008|kiwix) \d+ http:\/\/www\.[\w.]+\/: target \S+ \(pywb: \S+\)$/,
    why: "Both show the same relative redirect. The node resolves it against the captured URL, not the requested one.",
  },
  {
    difference: /^archive-org \d+ http:\/\/www\.archive\.org\/: status 200 \(pywb: 302\)/,
    why: "The redirects lead back to the same capture. The node skips the loop and shows the page.",
  },
  {
    difference: /^common-crawl-2020 \d+ \S+: type (text\/html;charset=utf-8) \(pywb: \1,text\/html\)$/,
    why: "Of two Content-Type headers, the node sends only the one that browsers use.",
  },
  {
    difference: /^bbc upload: 422 .*not-an-archive/,
    why: "The file's only record lacks 40 % of its stated length. The node does not show a damaged record as a capture.",
  },
  {
    difference: /^acid-201[48] \S+: does not load \/WhichBrowser\/detect\.js$/,
    why: "The query describes the reader's browser. pywb sends the answer for another browser; the node ignores only known parameters.",
  },
  {
    difference: /^\S+ \S+: does not load \/r\/__utm\.gif$/,
    why: "An invisible tracking pixel, whose query describes the visit. pywb sends that of another visit.",
  },
  {
    difference: /^(?:canope|wikipedia) site-hosts: does not load (?:\/ga\.js|\S+\/checkLoggedIn)$/,
    why: "The URL depends on location.protocol. Site hosts keep the real one, since scripts join it with the archive's host.",
  },
  {
    difference: /^facebook \S+: lacks \d+ words: X D C G /,
    why: "pywb shows the bytes of a page that was sent with Zstandard as text. The node decodes them.",
  },
];
