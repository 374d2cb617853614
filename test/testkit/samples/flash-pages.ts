/** An archived site with Flash movies. Each movie, or another that it loads, tells the page that it plays. */
import { flashMovie, loadMovie, tellPage } from "./flash-movie.ts";

export const PLAYED = "absolute frame parsed relative shadow srcdoc written";

const RELAY = '<script>window.report = (movie) => parent.postMessage(movie, "*")</script>';
const embed = (name: string): string => `<embed src="${name}.swf" width="20" height="20" allowscriptaccess="always">`;

/** The text of `#played` becomes {@link PLAYED}. */
export function flashSite(origin: string): Readonly<Record<string, string | Uint8Array>> {
  const page = `<!doctype html><title>Games</title><p id="played"></p><script>
const played = [];
window.report = (movie) => {
  played.push(movie);
  document.getElementById("played").textContent = played.sort().join(" ");
};
</script>
<embed name="a" id="a" src="relative.swf" width="200" height="200" allowscriptaccess="always">
<object id="b" name="b" classid="clsid:D27CDB6E-AE6D-11cf-96B8-444553540000" width="200" height="200">
<param name="movie" value="${origin}/absolute.swf"><param name="allowScriptAccess" value="always"></object>
<div id="place"></div><script>
const plugin = navigator.plugins["Shockwave Flash"];
if (navigator.mimeTypes["application/x-shockwave-flash"].enabledPlugin && parseInt(plugin.description.split(" ")[2]) >= 9) {
  document.getElementById("place").innerHTML = '<object id="c" name="c" type="application/x-shockwave-flash" data="/written.swf"' +
    ' width="200" height="200"><param name="allowScriptAccess" value="always"></object>';
}
</script>
<div id="host"></div><div><template shadowrootmode="open">${embed("parsed")}</template></div>
<iframe id="blank"></iframe><iframe srcdoc='${RELAY}${embed("srcdoc")}'></iframe><script>
addEventListener("message", ({ data }) => typeof data === "string" && report(data));
host.attachShadow({ mode: "closed" }).innerHTML = '${embed("shadow")}';
const inner = document.getElementById("blank").contentWindow.document;
inner.write('${RELAY.replace("</", "<\\/")}${embed("frame")}');
inner.close();
</script>`;
  const nested = ["frame", "parsed", "shadow", "srcdoc"].map(
    (name) => [`${origin}/games/${name}.swf`, flashMovie(tellPage(name))] as const,
  );
  return {
    ...Object.fromEntries(nested),
    [`${origin}/games/`]: page,
    [`${origin}/games/relative.swf`]: flashMovie(loadMovie("levels/1.swf", 1)),
    [`${origin}/games/levels/1.swf`]: flashMovie(tellPage("relative")),
    [`${origin}/absolute.swf`]: flashMovie(loadMovie(`${origin}/2.swf`, 1), loadMovie(`${origin}/lost.swf`, 2)),
    [`${origin}/2.swf`]: flashMovie(tellPage("absolute")),
    [`${origin}/written.swf`]: flashMovie(loadMovie("/3.swf", 1)),
    [`${origin}/3.swf`]: flashMovie(tellPage("written")),
  };
}
