/** Web components of Shoelace, which a loader imports from a CDN, and which fetch their icons into shadow roots. */
import { htmlPage, INTRODUCTION, KEEPERS, OPTICS, TITLE } from "./handbook.ts";
import { button, see, visible } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";

const HOST = "www.shoelace.example";
const FILES = {
  [`${HOST}/introduction.html`]: `<p>${INTRODUCTION}</p>`,
  [`${HOST}/optics.html`]: `<p>${OPTICS.lead}</p>`,
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("@shoelace-style/shoelace/cdn/themes/light.css")}">
<script type="module" src="${cdnUrl("@shoelace-style/shoelace/cdn/shoelace-autoloader.js")}"></script>`,
    `<h1>${TITLE}</h1>
<sl-tab-group>
<sl-tab slot="nav" panel="introduction">Introduction</sl-tab><sl-tab slot="nav" panel="optics">Optics</sl-tab>
<sl-tab-panel name="introduction"><sl-include src="introduction.html"></sl-include></sl-tab-panel>
<sl-tab-panel name="optics"></sl-tab-panel>
</sl-tab-group>
<sl-button aria-haspopup="dialog">About the keepers</sl-button>
<script>
document.querySelector("sl-tab-group").addEventListener("sl-tab-show", ({ detail: { name } }) => {
  document.querySelector("sl-tab-panel[name=" + name + "]").innerHTML = '<sl-include src="' + name + '.html">';
});
document.querySelector("sl-button").addEventListener("click", () => {
  document.body.insertAdjacentHTML("beforeend",
    '<sl-dialog open label="Keepers"><sl-icon id="people" name="people"></sl-icon> ${KEEPERS.lead}</sl-dialog>');
});
</script>`,
  ),
};

export const shoelace = staticSite({
  name: "shoelace",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, CDN_HOST],
  pageLimit: 5,
  mainText: INTRODUCTION,
  install: () => installWithCdn("@shoelace-style/shoelace@2.20.1", FILES),
  actions: [
    {
      name: "open a tab",
      run: async (frame) => {
        await see(frame, INTRODUCTION);
        await frame.getByRole("tab", { name: OPTICS.title }).click();
        await see(frame, OPTICS.lead);
      },
    },
    {
      name: "open a dialog",
      run: async (frame) => {
        await button(frame, "About the keepers").click();
        await visible(frame.getByRole("dialog")).waitFor();
        await visible(frame.locator("#people svg")).waitFor();
      },
    },
  ],
});
