/** The default theme of VitePress with system fonts and diagrams. */
import { onContentUpdated, useData } from "vitepress";
import theme from "vitepress/theme-without-fonts";
import { watch } from "vue";
import { drawDiagrams } from "./diagrams.mjs";
import "./style.css";

export default {
  extends: theme,
  setup() {
    const { isDark } = useData();
    const draw = () => drawDiagrams(isDark.value);
    onContentUpdated(draw);
    watch(isDark, draw);
  },
};
